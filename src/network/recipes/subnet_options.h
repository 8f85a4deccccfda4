#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/ip.h"
#include "model/row.h"

/// What DHCP and router advertisements announce in a subnet. The shorthand `subnet` and the network provider
/// share this.

namespace kiln::network {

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

/// The name of the address's PTR record: 10.0.0.7 → "7.0.0.10.in-addr.arpa".
std::string reverse_dns_name(const Ip& ip);

}  // namespace kiln::network
