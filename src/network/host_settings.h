#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/address.h"
#include "base/ip.h"
#include "model/row.h"
#include "network/model.h"
#include "network/network_index.h"

/// The settings that the configuration gives a host on a switch port.

namespace kiln::network {

struct HostRoute {
  Prefix prefix;
  std::optional<Ip> gateway = {};  ///< nothing for a network on the link
  bool operator==(const HostRoute&) const = default;
};
inline HostRoute default_route_by(const Ip& gateway) {
  return {.prefix = {.address = {.v6 = gateway.v6, .value = 0}, .length = 0}, .gateway = gateway};
}

/// The addresses in a value of OVN's DHCP options, such as "{10.0.0.0/8,10.0.1.1}".
std::vector<Prefix> addresses_in_option(const std::string& value);
/// The routes that a client takes from a set of DHCPv4 options.
std::vector<HostRoute> routes_from_dhcp(const Row& dhcp);

struct HostSettings {
  std::vector<std::string> addresses;  ///< those of the port whose prefix length is known, with that length
  std::vector<std::string> gateways;   ///< at most one of each IP version
  std::vector<HostRoute> routes;       ///< the default routes, and the static routes of DHCP
  std::vector<std::string> dns_servers;
  std::vector<std::string> advertised_dns_servers;  ///< in router advertisements
  std::vector<std::string> search_domains;
  std::optional<int> mtu;  ///< nothing on a physical network whose MTU is not configured
};

/// Derives the settings for the ports of one switch. `model` is that of a configuration, and outlives it.
class SwitchHosts {
 public:
  SwitchHosts(const Model& model, const RowSpec& on);

  /// The addresses that the port lists after its first MAC, if their prefix length is known.
  std::vector<std::string> default_ips(const RowSpec& port, int mtu) const;
  /// The router port in the network of `ip`, which has a prefix length, or "".
  std::string gateway_of(const std::string& ip);
  HostSettings settings_of(const Row& port);

 private:
  std::optional<int> find_prefix_length(const IpAddress& address, const RowSpec* dhcp_options) const;
  void add_routes(const Row& port, HostSettings& settings);
  void add_resolver(const Row& port, HostSettings& settings) const;

  const Model* model_;
  const RowSpec* on_;
  NetworkIndex subnets_;
  NetworkIndex routers_;  ///< the addresses of the router ports on the switch, or else its `gateway`
};

}  // namespace kiln::network
