#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/address_pool.h"
#include "serve/networking/handlers.h"

/// The MAC and IP addresses of ports and floating IPs.

namespace kiln::serve {

inline bool overlap(const Prefix& one, const Prefix& other) {
  return one.contains(other.address) || other.contains(one.address);
}
/// An element of `fixed_ips`.
Json fixed_ip(const Json& subnet, const Ip& ip);
/// The port's first address in a subnet.
std::optional<Ip> address_in(const Json& port, const std::string& subnet);

/// Gives out the free addresses of one network.
class Allocator {
 public:
  /// The addresses of the port or floating IP `owner` count as free.
  Allocator(Call& call, const Object& network, const std::string& owner);

  const std::vector<const Object*>& subnets() const { return subnets_; }
  /// The subnet that an element of `fixed_ips` means, by its `subnet_id` or its `ip_address`.
  Outcome<const Object*> subnet_for(const Json& wish, const char* attribute);
  /// 409 if the address is in use.
  Outcome<> take(const Ip& ip, const Json& subnet);
  /// The lowest free address of the subnet's pools, or with SLAAC the one for this MAC address.
  Outcome<Ip> next(const Json& subnet, const std::string& mac);
  /// An element of `fixed_ips` from the first subnet of an IP version that has room, or null if there is no
  /// subnet. Subnets with SLAAC do not count.
  Outcome<Json> next_of_version(bool v6);
  bool is_free(Mac mac) const;

 private:
  Call& call_;
  const Object& network_;
  std::vector<const Object*> subnets_;
  AddressPool pool_;
  std::vector<Mac> macs_;  ///< sorted
};

/// Sets and validates `mac_address` and `fixed_ips` of a port.
Outcome<> assign_addresses(Call& call, const Object& network, Revision& port);

}  // namespace kiln::serve
