#include "serve/networking/dhcp.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "model/bgp.h"
#include "model/id.h"
#include "rows/map_keys.h"
#include "serve/api/dns_names.h"
#include "serve/networking/pools.h"

namespace kiln::serve {
namespace {

constexpr const char* kRoutesOption = "classless_static_route";
constexpr std::size_t kLargestOption = 255;

Prefix destination_of(const std::string& route) {
  return Prefix::parse(route.substr(0, route.find(','))).value_or(Prefix{});
}

/// RFC 3442: the length, the significant bytes of the destination, and the router.
std::size_t encoded_size(const std::string& route) {
  return 5 + static_cast<std::size_t>((destination_of(route).length + 7) / 8);
}

/// The first route to a destination wins. A client that gets routes ignores the option `router`, so they
/// include the default route. Those that do not fit into the option are left out.
void set_route_option(std::vector<std::string> routes, TextMap& options) {
  if (options.contains("router"))
    for (const std::string& router : split(options.at("router"), ',')) {
      std::string address = router;
      std::erase_if(address, [](char c) { return c == '{' || c == '}' || c == ' '; });
      routes.push_back("0.0.0.0/0," + address);
    }
  const auto is_default = [](const std::string& route) { return destination_of(route).length == 0; };
  std::size_t size = std::ranges::any_of(routes, is_default) ? encoded_size("0.0.0.0/0") : 0;
  std::set<Prefix> destinations;
  std::erase_if(routes, [&](const std::string& route) {
    if (!destinations.insert(destination_of(route)).second) return true;
    if (!is_default(route)) size += encoded_size(route);
    return !is_default(route) && size > kLargestOption;
  });
  options[kRoutesOption] = '{' + join(routes, ", ") + '}';
}

std::vector<std::string> host_routes_of(const Json& subnet) {
  std::vector<std::string> routes;
  for (const Json& route : subnet.at("host_routes"))
    if (number(subnet, "ip_version") == 4)
      routes.push_back(text(route, "destination") + ',' + text(route, "nexthop"));
  return routes;
}

/// The options in the subnet's row that no attribute has decided.
TextMap unmanaged_options_of(const ovsdb::Row& row) {
  TextMap options = ovsdb::column(row, "options").as_string_map();
  for (const char* own : {"dhcpv6_stateless", "dns_server", "router"}) options.erase(own);
  for (const std::string& noted : split(rows::seen_note(row), ' '))
    options.erase(noted.substr(noted.find(':') + 1));
  return options;
}

/// oVirt's provider takes the server and the lease time from its configuration, and may announce no MTU.
void keep_ovirt_options(Call& call, const Json& subnet, const TextMap& stored, TextMap& options) {
  if (options.contains("lease_time")) options["lease_time"] = "86400";
  if (!stored.contains("server_id")) return;
  for (const char* name : {"server_id", "server_mac", "lease_time"})
    if (stored.contains(name)) options[name] = stored.at(name);
  const std::optional<Object> before = call.draft.store().load(Type::network, text(subnet, "network_id"));
  if (!stored.contains("mtu") && before && options.contains("mtu") &&
      options.at("mtu") == std::to_string(number(before->doc, "mtu")))
    options.erase("mtu");
}

}  // namespace

network::SubnetOptions announcements_of(Call& call, const Json& subnet) {
  const Prefix cidr = prefix_in(subnet, "cidr");
  const Object* network = call.draft.get(Type::network, text(subnet, "network_id"));
  std::vector<std::string> servers = subnet.at("dns_nameservers");
  if (servers.empty()) servers = call.settings.provider.defaults.dns_servers;
  std::erase_if(servers, [&](const std::string& server) { return server.contains(':') != cidr.address.v6; });
  // This is how a subnet asks for no resolver, not even the default.
  if (call.settings.defaults >= kRowsLikeNeutrons && !call.settings.is_ovirt)
    std::erase(servers, cidr.address.v6 ? "::" : "0.0.0.0");
  // No port can have the address of the network.
  return {
      .server = call.settings.writes_like_ovirt() ? cidr.address : gateway_of(subnet).value_or(cidr.address),
      .server_mac = stable_mac(kApiOwner, text(subnet, "id")),
      .gateway = gateway_of(subnet),
      .dns_servers = std::move(servers),
      .domain = network == nullptr ? "" : without_final_dot(text(network->doc, "dns_domain")),
      .mtu = network == nullptr ? std::nullopt : std::optional(number(network->doc, "mtu")),
      .ipv6_mode = ipv6_mode_of(subnet)};
}

TextMap dhcp_options_of(Call& call, const Json& subnet) {
  const Uuid row = Uuid::parse(text(subnet, "id")).value_or(Uuid{});
  TextMap stored = unmanaged_options_of(call.draft.store().columns_of(catalog::dhcp_options(), row));
  TextMap options = announcements_of(call, subnet).dhcp();
  if (call.settings.writes_like_ovirt()) keep_ovirt_options(call, subnet, stored, options);
  options.merge(stored);
  if (std::vector<std::string> routes = host_routes_of(subnet); !routes.empty())
    set_route_option(std::move(routes), options);
  return options;
}

std::optional<std::string> note_of_optional_dhcp_options(Call& call, const Json& subnet) {
  std::vector<std::string> note;
  if (!host_routes_of(subnet).empty()) note.push_back(std::string("options:") + kRoutesOption);
  if (!announcements_of(call, subnet).domain.empty())
    note.emplace_back(number(subnet, "ip_version") == 4 ? "options:domain_name" : "options:domain_search");
  return note.empty() ? std::nullopt : std::optional(join(note, " "));
}

TextMap with_extra_options(TextMap options, const ExtraDhcpOptions& extra) {
  std::vector<std::string> routes = extra.routes;
  const std::string old_default = options.contains("router") ? "0.0.0.0/0," + options.at("router") : "";
  // The default route follows the port's `router`.
  for (const std::string& route :
       routes_in_dhcp_option(options.contains(kRoutesOption) ? options.at(kRoutesOption) : ""))
    if (route != old_default) routes.push_back(route);
  for (const auto& [name, value] : extra.options) options[name] = value;
  if (!routes.empty() || options.contains(kRoutesOption)) set_route_option(std::move(routes), options);
  return options;
}

bool host_routes_fit(const Json& subnet) {
  std::size_t size = encoded_size("0.0.0.0/0");
  for (const std::string& route : host_routes_of(subnet))
    size += destination_of(route).length == 0 ? 0 : encoded_size(route);
  return size <= kLargestOption;
}

}  // namespace kiln::serve
