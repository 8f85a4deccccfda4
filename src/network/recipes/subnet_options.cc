#include "network/recipes/subnet_options.h"

#include <fmt/core.h>
#include <algorithm>
#include <string>

#include "model/row.h"
#include "network/recipes/match_text.h"

namespace kiln::network {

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

std::string reverse_dns_name(const Ip& ip) {
  const int bits = ip.v6 ? 4 : 8;
  std::string name;
  for (int shift = 0; shift < ip.width(); shift += bits) {
    const auto part = static_cast<unsigned>(ip.value >> shift & low_bits(bits));
    name += ip.v6 ? fmt::format("{:x}.", part) : std::to_string(part) + '.';
  }
  return name + (ip.v6 ? "ip6.arpa" : "in-addr.arpa");
}

}  // namespace kiln::network
