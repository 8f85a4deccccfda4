#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/ip.h"

namespace kiln::network {

/// Finds addresses by a network, or networks by an address, without comparing every pair. The index for a
/// prefix length is built when it is first needed, so a query costs a few map look-ups.
class NetworkIndex {
 public:
  /// Entries are identified by their position in `entries`.
  explicit NetworkIndex(std::vector<Prefix> entries);

  const Prefix& at(std::size_t position) const { return entries_.at(position); }
  /// The positions of the entries whose address is in `network`, in ascending order.
  const std::vector<std::size_t>& inside(const Prefix& network);
  /// The position of the first entry whose network contains `address`, or nothing.
  std::optional<std::size_t> first_containing(const Ip& address) const;

 private:
  using Length = std::pair<bool, int>;  ///< whether it is IPv6, and the prefix length

  std::vector<Prefix> entries_;
  std::set<Length> lengths_;
  std::map<Prefix, std::size_t> networks_;
  std::map<Length, std::map<Prefix, std::vector<std::size_t>>> members_;
};

}  // namespace kiln::network
