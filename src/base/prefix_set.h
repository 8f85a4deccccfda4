#pragma once

#include <set>

#include "base/ip.h"

namespace kiln {

/// The union of some networks. Each query is one search, however many networks there are.
class PrefixSet {
 public:
  void insert(const Prefix& prefix);
  bool contains(const Ip& ip) const;
  bool overlaps(const Prefix& prefix) const;

 private:
  /// The network that contains the address, or null.
  const Prefix* network_with(const Ip& ip) const;

  std::set<Prefix> widest_;  ///< no two overlap, and none has host bits
};

}  // namespace kiln
