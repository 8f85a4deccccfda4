#include "config/sugar/subnet_options.h"

#include <algorithm>
#include <string>

#include "config/sugar/wiring.h"
#include "model/row.h"

namespace kiln::config {

std::optional<int> announced_mtu(const RowSpec& on) {
  const auto& given = std::get<std::optional<int>>(on.at("mtu"));
  return given || !on.text("physnet").empty() ? given : std::optional(kOverlayMtu);
}

TextMap SubnetOptions::dhcp() const {
  TextMap options;
  if (!dns_servers.empty()) options["dns_server"] = match_set(dns_servers);
  if (!domain.empty()) options[server.v6 ? "domain_search" : "domain_name"] = match_string(domain);
  options["server_id"] = server.v6 ? server_mac : server.text();
  if (server.v6) {
    if (ipv6_mode != "dhcpv6-stateful") options["dhcpv6_stateless"] = "true";
    return options;
  }
  options["server_mac"] = server_mac;
  options["lease_time"] = "3600";
  if (gateway) options["router"] = gateway->text();
  if (mtu) options["mtu"] = std::to_string(*mtu);
  return options;
}

TextMap SubnetOptions::router_advertisements() const {
  std::string mode = ipv6_mode;
  std::ranges::replace(mode, '-', '_');
  TextMap settings{{"address_mode", mode}, {"send_periodic", "true"}};
  if (mtu) settings["mtu"] = std::to_string(*mtu);
  if (!dns_servers.empty()) settings["rdnss"] = dns_servers.front();
  if (!domain.empty()) settings["dnssl"] = domain;
  return settings;
}

}  // namespace kiln::config
