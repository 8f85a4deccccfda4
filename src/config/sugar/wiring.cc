#include "config/sugar/wiring.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "config/sugar/endpoints.h"
#include "config/sugar/expand.h"
#include "model/bgp.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/traffic.h"

namespace kiln::config {
namespace {

bool is_route_to_peer(const RowSpec& route) {
  return !route.origin.empty() && route.name.starts_with("peer.");
}

void report_undefined_ports(Expansion& to, const std::string& text, const Span& place) {
  constexpr std::size_t kMostSuggestions = 100;  // each one compares all names
  Diag& diag = to.diags().error("unknown-reference", place, in_backticks(text) + " is not defined");
  diag.help = "write a port as `SWITCH/PORT`, the ports of a switch as `SWITCH/*`, or a group as `@GROUP`";
  if (to.diags().size() > kMostSuggestions) return;
  std::vector<std::string> names;
  std::vector<std::string> meant;
  for (const auto& [name, group] : to.rows(catalog::port_group()))
    (name == text ? meant : names).push_back('@' + name);
  for (const auto& [name, row] : to.rows(catalog::logical_switch()))
    (name == text ? meant : names).push_back(name + "/*");
  for (const auto& [key, port] : to.rows(catalog::logical_switch_port()))
    (port.name == text ? meant : names).push_back(key);
  if (std::string now = renamed_endpoint(to.desired(), text); !now.empty()) meant = {std::move(now)};
  if (meant.empty()) meant = near_names(text, names);
  if (!meant.empty()) diag.help = "did you mean `" + meant.front() + "`?";
}

}  // namespace

std::set<Prefix> subnets_of(const network::Model& model, const RowSpec& on) {
  std::set<Prefix> subnets;
  for (const std::string& text : on.texts("subnet")) subnets.insert(valid_prefix(text));
  if (!subnets.empty()) return subnets;
  for (const network::Link& link : model.links_of(model.at(on)))
    for (const Prefix& own : network::networks_of(*link.router_port)) subnets.insert(own.network());
  return subnets;
}

std::set<Prefix> networks_of_peers(const Desired& desired, const RowSpec& router) {
  std::set<Prefix> networks;
  for (const RowSpec* route : desired.rows_in(router, catalog::static_route()))
    if (is_route_to_peer(*route)) networks.insert(valid_prefix(route->text("ip-prefix")));
  return networks;
}

const RowSpec* steering_row(const Desired& desired, const RowSpec& router) {
  for (const RowSpec* policy : desired.rows_in(router, catalog::router_policy()))
    if (policy->text("action") == "reroute") return policy;
  for (const RowSpec* route : desired.rows_in(router, catalog::static_route()))
    if (route->text("policy") == "src-ip" || !route->text("route-table").empty()) return route;
  return nullptr;
}

std::set<Ip> nat_addresses(const Desired& desired) {
  std::set<Ip> addresses;
  for (const auto& [key, rule] : desired.rows_of(catalog::nat()))
    addresses.insert(valid_ip(rule.text("external-ip")));
  for (const auto& [name, router] : desired.rows_of(catalog::logical_router())) {
    for (const auto& [text, target] : std::get<TextMap>(router.at("floating-ips")))
      if (const std::optional<Ip> ip = Ip::parse(text)) addresses.insert(*ip);
    for (const UplinkSpec& uplink : router.uplinks)
      for (const std::string& text : uplink.addresses) addresses.insert(valid_prefix(text).address);
  }
  return addresses;
}

const RouterReach::Networks& RouterReach::networks_of(const RowSpec& router) {
  const auto [known, is_new] = networks_.try_emplace(&router);
  Networks& networks = known->second;
  if (!is_new) return networks;
  for (const RowSpec* port : to_.desired().rows_in(router, catalog::logical_router_port()))
    for (const Prefix& own : network::networks_of(*port)) networks.own.insert(own);
  for (const RowSpec* route : to_.desired().rows_in(router, catalog::static_route()))
    if (const Prefix prefix = valid_prefix(route->text("ip-prefix")); prefix.length > 0)
      (is_route_to_peer(*route) ? networks.of_peers : networks.own).insert(prefix);
  return networks;
}

void RouterReach::check(const RowSpec& router, const Ip& ip, const Span& place, bool from_outside) {
  if (router.flag("partly-managed")) return;
  const Networks& networks = networks_of(router);
  const bool is_behind_peer = networks.of_peers.contains(ip);
  if (networks.own.contains(ip) || (is_behind_peer && !from_outside)) return;
  to_.diags()
      .error(
          "bad-address", place,
          is_behind_peer
              ? fmt::format(
                    "{} is behind a peer of router `{}`, which has no route for replies to the outside",
                    ip.text(), router.name)
              : fmt::format("router `{}` has no network or route that leads to {}", router.name, ip.text()))
      .help = fmt::format("set router = \"{}\" on the switch that has this address", router.name);
}

std::optional<std::vector<const RowSpec*>> ports_of(Expansion& to, const std::string& text,
                                                    const Span& place) {
  auto ports = find_ports(to.desired(), text);
  if (!ports) report_undefined_ports(to, text, place);
  return ports;
}

std::string port_group_name(std::string security_group) {
  std::ranges::replace(security_group, '-', '_');
  return security_group;
}

std::string set_name_for(std::string_view prefix, const std::string& label, const Desired& desired) {
  std::string name = port_group_name(label);
  const bool is_valid =
      std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '.'; });
  name.insert(0, prefix);
  return is_valid && desired.find(catalog::address_set(), name) == nullptr
             ? name
             : fmt::format("{}{:08x}", prefix, stable_number(label));
}

network::PeerAddresses as_peers(const PrefixSet& networks) {
  network::PeerAddresses peers;
  for (const Prefix& network : networks.networks()) peers.add(network.address.v6, network.text());
  return peers;
}

network::PeerAddresses add_address_sets(Expansion& to, const std::string& name, const PrefixSet& networks) {
  network::PeerAddresses sets;
  for (const bool v6 : {false, true}) {
    std::vector<std::string> entries;
    for (const Prefix& network : networks.networks())
      if (network.address.v6 == v6) entries.push_back(network.text());
    if (entries.empty()) continue;
    const std::string key = v6 ? name + kIp6SetSuffix : name;
    to.add(catalog::address_set(), key, {{"addresses", std::move(entries)}});
    sets.add(v6, '$' + key);
  }
  return sets;
}

std::string as_key_part(std::string text) {
  std::ranges::replace(text, '/', '_');
  return text;
}

std::string port_term(const char* field, const std::vector<const RowSpec*>& ports) {
  std::vector<std::string> names;
  for (const RowSpec* port : ports) names.push_back(match_string(port->row_name()));
  return fmt::format("{} == {}", field, match_set(names));
}

Ip valid_ip(const std::string& text) {
  return Ip::parse(text).value_or(Ip{});
}

Prefix valid_prefix(const std::string& text) {
  return Prefix::parse(text).value_or(Prefix{});
}

}  // namespace kiln::config
