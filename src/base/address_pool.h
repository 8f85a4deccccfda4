#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/ip.h"

namespace kiln {

/// IP addresses from `first` to `last`, inclusive.
struct IpRange {
  Ip first;
  Ip last;

  /// The addresses of a network that hosts can have: all but the first and, in IPv4, the broadcast address.
  /// Networks of one or two addresses use all of them (RFC 3021, RFC 6164).
  static IpRange hosts_of(const Prefix& network);
  /// Reads "FIRST..LAST" or one address, as in `exclude_ips` of a switch.
  static std::optional<IpRange> parse(const std::string& word);
  bool contains(const Ip& ip) const { return first <= ip && ip <= last; }
};

/// Allocates IP addresses. It does no I/O: the caller reserves the addresses that are in use. The same calls
/// give the same results, and each call takes logarithmic time.
class AddressPool {
 public:
  AddressPool() = default;
  /// These addresses are used. They must be sorted, and then this takes linear time.
  explicit AddressPool(const std::vector<Ip>& used);

  /// Marks an address as used. Returns false if it was used already.
  bool reserve(const Ip& ip);
  bool is_free(const Ip& ip) const;

  /// Reserves and returns the address that is `offset` places into the range, counting round and round. If
  /// that one is used, it takes the next free one. So offset 0 gives the lowest free address, and a hash
  /// gives one that seldom depends on the others. Returns nothing if the range is full.
  std::optional<Ip> allocate(const IpRange& range, Number offset);
  /// The highest free address of the range, which is not reserved.
  std::optional<Ip> highest_free(const IpRange& range) const;

 private:
  using Runs = std::map<Ip, Number>;
  Runs::const_iterator run_with(const Ip& ip) const;
  std::optional<Ip> lowest_free(const IpRange& range) const;

  Runs runs_;  ///< each maximal run of used addresses: its first address, and the value of its last
};

/// The address that SLAAC gives to this MAC address in a network of length 64 (RFC 4291, appendix A).
Ip eui64_address(const Prefix& network, Mac mac);

}  // namespace kiln
