#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/ip.h"
#include "model/row.h"

/// What DHCP and router advertisements announce in a subnet. The shorthand `subnet` and the network provider
/// share this.

namespace kiln::config {

/// Leaves room for Geneve on an underlay with an MTU of 1500, and is the default of workloads.
inline constexpr int kOverlayMtu = 1400;
inline constexpr int kEthernetMtu = 1500;

/// The MTU that a switch with `subnet` announces. On a physical network there is none by default.
std::optional<int> announced_mtu(const RowSpec& on);

struct SubnetOptions {
  Ip server;  ///< the address of the DHCP server
  std::string server_mac;
  std::optional<Ip> gateway;
  std::vector<std::string> dns_servers;
  std::string domain;
  std::optional<int> mtu;
  std::string ipv6_mode;  ///< "dhcpv6-stateful", "dhcpv6-stateless" or "slaac"

  /// For DHCP_Options.options.
  TextMap dhcp() const;
  /// For Logical_Router_Port.ipv6_ra_configs.
  TextMap router_advertisements() const;
};

}  // namespace kiln::config
