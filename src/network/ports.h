#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ip.h"
#include "network/row.h"

/// What the columns of one switch port or router port mean.

namespace kiln::network {

/// external_ids:kiln-allocated-ips of a switch port: the addresses that kiln allocated, separated by spaces.
inline constexpr const char* kAllocatedKey = "kiln-allocated-ips";
/// external_ids:kiln-kept-mac of a port, or of a switch for its DHCP server: the MAC address that kiln chose,
/// if it does not follow from the row's present name.
inline constexpr const char* kKeptMacKey = "kiln-kept-mac";

/// The values of those two keys for a row of the configuration. They point into RowSpec::allocated.
struct Allocation {
  std::string_view mac;
  std::string_view ips;
};
Allocation allocation_of(const RowSpec& spec);

/// A MAC address of a port, and the IP addresses that go with it.
struct PortAddress {
  std::optional<Mac> mac;  ///< nothing if OVN chooses it
  std::vector<Prefix> ips = {};
};

/// Of a switch port, with those that ovn-northd assigned; or the one of a router port.
std::vector<PortAddress> addresses_of(const Row& port);
std::vector<Ip> ips_of(const Row& port);
std::optional<Ip> first_ip(const Row& port, bool v6);
/// The first MAC address, or "".
std::string mac_of(const Row& port);
/// The entries of a switch port's `addresses` or of an address set, as they are written.
inline std::vector<std::string> address_entries(const Row& row) {
  return row.texts("addresses");
}
/// True if the switch port asks ovn-northd for an address.
bool is_dynamic(const Row& port);
/// The addresses and networks that port security lets a switch port use. Nothing if it may use any.
std::optional<std::vector<Prefix>> allowed_networks(const Row& port);
/// The addresses in kAllocatedKey. They stay reserved if `addresses` is edited, or holds no address.
std::vector<Ip> allocated_ips(const Row& port);
/// The columns that decide the addresses of a live port or router.
std::vector<std::string> address_columns(const Row& port);

/// The addresses of a router port, each with the length of its network.
std::vector<Prefix> networks_of(const Row& router_port);
/// The name of the router port that a switch port or a router port leads to, or "".
const std::string& peer_of(const Row& port);

/// False for the types that connect a switch to a router, another switch or a physical network.
bool is_host_port(const Row& port);
/// The physical network of a localnet port; "" for any other port.
std::string physnet_of(const Row& port);
/// The VLAN of a localnet port or a container's port, or 0. Neutron sets `tag` without `tag_request`.
int vlan_of(const Row& port);

/// A value of `ip-port-mappings`: PORT[:SOURCE[:ZONE]]. An IPv6 source is in brackets.
struct BackendMapping {
  std::string port;
  std::optional<Ip> source = {};
  bool is_remote = false;
};
BackendMapping read_backend_mapping(const std::string& text);

/// Calls `visit` with each word of an entry of `addresses`.
template <typename Visit>
void for_each_word(std::string_view entry, const Visit& visit) {
  for (std::size_t start = 0; start < entry.size();) {
    const std::string_view word = entry.substr(start, entry.find(' ', start) - start);
    start += word.size() + 1;
    if (!word.empty()) visit(word);
  }
}

}  // namespace kiln::network
