#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/ip.h"
#include "network/model.h"
#include "network/network_index.h"
#include "network/row.h"

/// What a guest on a switch port is told: its addresses, routes, resolvers and MTU. The rows may be
/// configured or live.

namespace kiln::network {

/// Leaves room for Geneve on an underlay with an MTU of 1500, and is the default of workloads.
inline constexpr int kOverlayMtu = 1400;
inline constexpr int kEthernetMtu = 1500;

/// The key `mtu` of a configured switch, or its default. A switch with `physnet` has no default.
std::optional<int> announced_mtu(const Row& on);
/// The same, unless `dhcp-options` overrides it.
std::optional<int> mtu_of_switch(const Row& on);

/// True if `dhcp-options` or `dhcpv6-options` of a configured switch name a resolver.
bool has_resolver_option(const Row& on);

struct HostRoute {
  Prefix prefix;
  std::optional<Ip> gateway = {};  ///< nothing for a network on the link
  bool operator==(const HostRoute&) const = default;
};
inline HostRoute default_route_by(const Ip& gateway) {
  return {.prefix = {.address = {.v6 = gateway.v6, .value = 0}, .length = 0}, .gateway = gateway};
}

/// The link-local address that Linux derives from a MAC address.
Ip link_local_of(Mac mac);
/// The addresses in a value of OVN's options, such as "{10.0.0.0/8,10.0.1.1}".
std::vector<Prefix> addresses_in_option(const std::string& value);

/// What a set of DHCP options, or the router advertisements of a switch, tell a guest.
struct Offer {
  std::optional<Prefix> subnet;  ///< `cidr`, whose mask OVN sends whatever the option `netmask` says
  std::optional<Ip> server;
  std::optional<Ip> router;
  std::vector<HostRoute> routes;  ///< that a client takes
  bool has_classless_routes = false;
  std::vector<Ip> dns_servers;
  std::vector<std::string> search_domains;
  std::optional<int> mtu;
};
Offer dhcp_offer(const Row& options);
Offer advertised_offer(const Model& model, const Row& on);
/// True if the router port advertises SLAAC, so that guests form their own IPv6 addresses.
bool advertises_slaac(const Row& router_port);

/// An IP address of a guest, with the settings that it learns for it.
struct HostAddress {
  Ip ip;
  Mac mac = 0;
  std::optional<Prefix> subnet = {};
  /// Nothing if the rows do not say, and the guest can use any router of its subnet.
  std::optional<std::vector<HostRoute>> routes = {};
  std::optional<int> mtu = {};  ///< nothing if only the guest's own settings decide
  bool operator==(const HostAddress&) const = default;
};

/// The settings for a guest that is configured in advance.
struct HostSettings {
  std::vector<Prefix> addresses;  ///< those of the port whose prefix length is known
  std::vector<Ip> gateways;       ///< at most one of each IP version
  std::vector<HostRoute> routes;  ///< the default routes, and the static routes of DHCP
  std::vector<Ip> dns_servers;
  std::vector<Ip> advertised_dns_servers;  ///< in router advertisements
  std::vector<std::string> search_domains;
  std::optional<int> mtu;  ///< nothing on a physical network whose MTU is not configured
};

/// Derives the settings for the ports of one switch. The model must outlive it.
class SwitchHosts {
 public:
  SwitchHosts(const Model& model, const Row& on);

  /// The unicast addresses of the port, as DHCP and router advertisements configure them.
  std::vector<HostAddress> learned_addresses(const Row& port);
  /// The same for an address that the guest forms by SLAAC.
  HostAddress learned_address(const Row& port, const Ip& ip, Mac mac);
  /// The first resolver that DHCP or a router advertises.
  std::optional<Ip> learned_resolver(const Row& port);
  HostSettings settings_of(const Row& port);

  /// For a workload: the addresses that the port lists after its first MAC, if their prefix length is known.
  std::vector<std::string> default_ips(const Row& port, int mtu);
  /// The router port in the network of `ip`, which has a prefix length, or "".
  std::string gateway_of(const std::string& ip);

 private:
  const Offer& offer_to(const Row& port, bool v6);
  std::optional<Prefix> configured_subnet(const Ip& ip) const;
  std::vector<Prefix> static_addresses(const Row& port, int mtu);
  std::optional<Ip> router_in(const Prefix& own);
  std::optional<int> link_mtu(const Row& port);
  void add_routes(const Row& port, HostSettings& settings);
  void add_resolvers(const Row& port, HostSettings& settings);

  const Model* model_;
  const Row* on_;
  const RowSpec* spec_;  ///< of the switch, or null
  NetworkIndex subnets_;
  NetworkIndex routers_;  ///< the addresses of the router ports on the switch, or else its `gateway`
  Offer advertised_;
  std::map<const Row*, Offer> offers_;  ///< by set of DHCP options
};

}  // namespace kiln::network
