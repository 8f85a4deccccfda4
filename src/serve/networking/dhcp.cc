#include "serve/networking/dhcp.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/number.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "catalog/dhcp_option_types.h"
#include "config/sugar/wiring.h"
#include "model/bgp.h"
#include "serve/networking/pools.h"

namespace kiln::serve {
namespace {

/// Clients use the names of dnsmasq, or the numbers of the options.
std::string ovn_option_name(std::string name) {
  static const std::map<std::string, std::string> kAliases{{"3", "router"},
                                                           {"6", "dns_server"},
                                                           {"15", "domain_name"},
                                                           {"26", "mtu"},
                                                           {"42", "ntp_server"},
                                                           {"66", "tftp_server"},
                                                           {"67", "bootfile_name"},
                                                           {"119", "domain_search_list"},
                                                           {"121", "classless_static_route"},
                                                           {"150", "tftp_server_address"},
                                                           {"server-ip-address", "tftp_server_address"}};
  if (const auto alias = kAliases.find(name); alias != kAliases.end()) return alias->second;
  std::ranges::replace(name, '-', '_');
  return name;
}

std::optional<std::string> address_list_value(const std::string& value, catalog::DhcpType type, bool v6) {
  std::vector<std::string> items;
  for (const std::string& item : split(value, ',')) {
    const bool is_destination = type == catalog::DhcpType::routes && items.size() % 2 == 0;
    const std::optional<Prefix> address = Prefix::parse(trim(item));
    if (!address || address->address.v6 != v6 || item.contains('/') != is_destination) return std::nullopt;
    items.push_back(is_destination ? cidr_text(address->network()) : address->address.text());
  }
  const bool fits = type == catalog::DhcpType::address
                        ? items.size() == 1
                        : type != catalog::DhcpType::routes || items.size() % 2 == 0;
  return fits && !items.empty() ? std::optional(config::match_set(items)) : std::nullopt;
}

/// Values become part of a logical flow, so each is rebuilt from what was parsed, or quoted.
std::optional<std::string> ovn_option_value(const std::string& value, catalog::DhcpType type, bool v6) {
  using enum catalog::DhcpType;
  if (type == address || type == addresses || type == routes) return address_list_value(value, type, v6);
  if (const std::optional<Ip> ip = Ip::parse(value); type == host && ip && !ip->v6) return ip->text();
  if (type == string || type == domains || type == host) {
    const bool is_printable = std::ranges::all_of(value, [](char c) { return c >= ' ' && c <= '~'; });
    return is_printable && !value.empty() ? std::optional(config::match_string(value)) : std::nullopt;
  }
  const std::map<catalog::DhcpType, std::uint64_t> largest{
      {flag, 1}, {uint8, 255}, {uint16, 65535}, {uint32, 4294967295}};
  const std::optional<std::uint64_t> read = number_in<std::uint64_t>(value);
  return read && largest.contains(type) && *read <= largest.at(type) ? std::optional(std::to_string(*read))
                                                                     : std::nullopt;
}

/// The options that someone has added to the subnet's row, and that no attribute decides.
TextMap unmanaged_options_of(const Call& call, const Json& subnet) {
  const ovsdb::Row* const row =
      call.draft.store().row(catalog::dhcp_options(), Uuid::parse(text(subnet, "id")).value_or(Uuid{}));
  TextMap options = row == nullptr ? TextMap() : ovsdb::column(*row, "options").as_string_map();
  for (const char* own : {"classless_static_route", "dhcpv6_stateless", "dns_server", "router"})
    options.erase(own);
  return options;
}

}  // namespace

config::SubnetOptions announcements_of(Call& call, const Json& subnet) {
  const Prefix cidr = prefix_in(subnet, "cidr");
  const Object* network = call.draft.get(Type::network, text(subnet, "network_id"));
  std::vector<std::string> servers = subnet.at("dns_nameservers");
  if (servers.empty()) servers = call.settings.provider.defaults.dns_servers;
  std::erase_if(servers, [&](const std::string& server) { return server.contains(':') != cidr.address.v6; });
  // No port can have the address of the network.
  return {.server = gateway_of(subnet).value_or(cidr.address),
          .server_mac = stable_mac(kApiOwner, text(subnet, "id")),
          .gateway = gateway_of(subnet),
          .dns_servers = std::move(servers),
          .domain = "",
          .mtu = network == nullptr ? std::nullopt : std::optional(number(network->doc, "mtu")),
          .ipv6_mode = ipv6_mode_of(subnet)};
}

TextMap dhcp_options_of(Call& call, const Json& subnet) {
  TextMap options = announcements_of(call, subnet).dhcp();
  options.merge(unmanaged_options_of(call, subnet));
  std::vector<std::string> routes;
  bool has_default = false;
  for (const Json& route : subnet.at("host_routes")) {
    routes.push_back(text(route, "destination") + ',' + text(route, "nexthop"));
    has_default = has_default || prefix_in(route, "destination").length == 0;
  }
  if (routes.empty() || number(subnet, "ip_version") == 6) return options;
  // A client that gets routes ignores the option `router` (RFC 3442).
  if (!has_default && options.contains("router")) routes.push_back("0.0.0.0/0," + options.at("router"));
  options["classless_static_route"] = '{' + join(routes, ", ") + '}';
  return options;
}

TextMap extra_dhcp_options_of(const Json& port, bool v6) {
  TextMap options;
  for (const Json& extra : port.at("extra_dhcp_opts")) {
    const std::string name = ovn_option_name(text(extra, "opt_name"));
    const catalog::DhcpOption* option = catalog::find_dhcp_option(name, v6);
    if (option == nullptr || name == "server_id" || (number(extra, "ip_version") == 6) != v6) continue;
    if (const std::optional<std::string> value = ovn_option_value(text(extra, "opt_value"), option->type, v6))
      options[name] = *value;
  }
  return options;
}

}  // namespace kiln::serve
