#include "catalog/dhcp_option_types.h"

#include <algorithm>
#include <string_view>
#include <vector>

// ovn-nb(5), DHCP_Options.

namespace kiln::catalog {

const std::vector<DhcpOption>& dhcp_option_types(bool v6) {
  using enum DhcpType;
  static const std::vector<DhcpOption> kV4{
      {"server_id", address},
      {"netmask", address},
      {"next_server", address},
      {"server_mac", mac},
      {"broadcast_address", addresses},
      {"dns_server", addresses},
      {"log_server", addresses},
      {"lpr_server", addresses},
      {"netbios_name_server", addresses},
      {"nis_server", addresses},
      {"ntp_server", addresses},
      {"policy_filter", addresses},
      {"router", addresses},
      {"router_solicitation", addresses},
      {"swap_server", addresses},
      {"tftp_server_address", addresses},
      {"classless_static_route", routes},
      {"ms_classless_static_route", routes},
      {"bootfile_name", string},
      {"bootfile_name_alt", string},
      {"domain_name", string},
      {"hostname", string},
      {"path_prefix", string},
      {"wpad", string},
      {"domain_search_list", domains},
      {"tftp_server", host},
      {"ethernet_encap", flag},
      {"ip_forward_enable", flag},
      {"router_discovery", flag},
      {"default_ttl", uint8},
      {"netbios_node_type", uint8},
      {"tcp_ttl", uint8},
      {"mtu", uint16},
      {"T1", uint32},
      {"T2", uint32},
      {"arp_cache_timeout", uint32},
      {"lease_time", uint32},
      {"tcp_keepalive_interval", uint32},
  };
  static const std::vector<DhcpOption> kV6{
      {"server_id", mac},         {"dns_server", addresses},
      {"bootfile_name", string},  {"bootfile_name_alt", string},
      {"domain_search", string},  {"fqdn", string},
      {"dhcpv6_stateless", word},
  };
  return v6 ? kV6 : kV4;
}

const DhcpOption* find_dhcp_option(std::string_view name, bool v6) {
  const std::vector<DhcpOption>& options = dhcp_option_types(v6);
  const auto found = std::ranges::find(options, name, &DhcpOption::name);
  return found == options.end() ? nullptr : &*found;
}

}  // namespace kiln::catalog
