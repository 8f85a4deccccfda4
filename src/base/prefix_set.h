#pragma once

#include <set>

#include "base/ip.h"

namespace kiln {

/// The union of some networks. Each query is one search, however many networks there are.
class PrefixSet {
 public:
  /// All of IPv4 and IPv6.
  static PrefixSet everything();

  void insert(const Prefix& prefix);
  /// Removes the addresses of a network, and splits the network that has others too.
  void erase(const Prefix& prefix);
  const std::set<Prefix>& networks() const { return widest_; }
  bool empty() const { return widest_.empty(); }
  bool contains(const Ip& ip) const;
  bool overlaps(const Prefix& prefix) const;

 private:
  /// The network that contains the address, or null.
  const Prefix* network_with(const Ip& ip) const;

  std::set<Prefix> widest_;  ///< no two overlap, and none has host bits
};

}  // namespace kiln
