#pragma once

#include <string_view>
#include <vector>

namespace kiln::catalog {

/// The syntax that OVN expects for the value of a DHCP option.
enum class DhcpType {
  address,    ///< One IP address.
  addresses,  ///< One IP address, or several in braces.
  routes,     ///< Pairs of a destination and a next hop, in braces.
  mac,
  string,   ///< In double quotes.
  domains,  ///< One string in double quotes, with commas between the domains.
  host,     ///< An IPv4 address, or a name in double quotes.
  flag,     ///< 0 or 1.
  word,     ///< `true` or `false`.
  uint8,
  uint16,
  uint32,
};

struct DhcpOption {
  std::string_view name;
  DhcpType type;
};

/// The keys of DHCP_Options.options in OVN 23.03 to 26.03, for DHCPv4 or for DHCPv6.
const std::vector<DhcpOption>& dhcp_option_types(bool v6);

/// Returns null for an unknown option.
const DhcpOption* find_dhcp_option(std::string_view name, bool v6);

}  // namespace kiln::catalog
