#include "health/confirmed_references.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/network_parts.h"
#include "health/router_parts.h"
#include "match/expression.h"
#include "match/parse.h"
#include "model/row.h"
#include "resources/context.h"

namespace kiln::health {
namespace {

bool is_confirmed(const resources::Context& context, const match::Constant& constant) {
  const auto port_exists = [&](const RowKind& kind) {
    return has_unmanaged(context, kind, constant.name) ||
           std::ranges::any_of(context.desired.rows_of(kind),
                               [&](const auto& port) { return port.second.row_name() == constant.name; });
  };
  if (constant.kind == match::Constant::Kind::address_set) return has_address_set(context, constant.name);
  if (constant.kind == match::Constant::Kind::port_group)
    return will_exist(context, catalog::port_group(), constant.name);
  return constant.kind != match::Constant::Kind::string || port_exists(catalog::logical_router_port()) ||
         port_exists(catalog::logical_switch_port());
}

/// True if the match names an unmanaged object, and names no missing one.
bool is_confirmed(const resources::Context& context, const std::string& text) {
  const match::Parsed parsed = match::parse(text);
  if (!parsed.expression) return false;
  std::vector<match::Constant> constants;
  for (const match::Leaf& leaf : match::leaves(*parsed.expression))
    constants.insert(constants.end(), leaf.constants.begin(), leaf.constants.end());
  const auto is_unmanaged = [&](const match::Constant& one) {
    if (one.kind == match::Constant::Kind::string)
      return has_unmanaged(context, catalog::logical_switch_port(), one.name) ||
             has_unmanaged(context, catalog::logical_router_port(), one.name);
    return !one.numeric() && context.desired.find(catalog::port_group(), one.name) == nullptr &&
           context.desired.find(catalog::address_set(), one.name) == nullptr;
  };
  return !text.contains("is_chassis_resident") && std::ranges::any_of(constants, is_unmanaged) &&
         std::ranges::all_of(constants,
                             [&](const match::Constant& one) { return is_confirmed(context, one); });
}

bool are_registered(const ChassisView& chassis, const std::string& list, bool by_hostname) {
  return std::ranges::all_of(split(list, ','), [&](const std::string& name) {
    return std::ranges::any_of(chassis.by_name, [&](const auto& one) {
      return one.second.registered && !one.second.excused &&
             (one.first == name || (by_hostname && one.second.hostname == name));
    });
  });
}

/// Adds the places that depend on a gateway or a network which the router has.
void confirm_router_parts(const resources::Context& context, const RowSpec& router,
                          std::vector<Span>& places) {
  const Desired& desired = context.desired;
  if (router_has_gateway(context, router)) {
    if (router.places.has("load-balancers")) places.push_back(router.places.at("load-balancers"));
    // An inline table contains the places of its keys, which are confirmed separately.
    for (const RowSpec* rule : desired.rows_in(router, catalog::nat())) {
      Span& start = places.emplace_back(rule->places.self);
      start.end_line = start.line;
      start.end_column = start.column + 1;
    }
  }
  const std::vector<IpInterface> networks = router_networks(context, router);
  const auto is_reachable = [&](const std::string& hop) {
    const auto address = IpAddress::parse(hop);
    return address && std::ranges::any_of(
                          networks, [&](const IpInterface& network) { return network.contains(*address); });
  };
  for (const RowSpec* route : desired.rows_in(router, catalog::static_route()))
    if (route->places.has("nexthop") && is_reachable(route->text("nexthop")))
      places.push_back(route->places.at("nexthop"));
  for (const RowSpec* policy : desired.rows_in(router, catalog::router_policy()))
    if (policy->places.has("nexthops") && std::ranges::all_of(policy->texts("nexthops"), is_reachable))
      places.push_back(policy->places.at("nexthops"));
}

}  // namespace

bool may_be_confirmed(std::string_view slug) {
  return slug == "unknown-in-match" || slug == "unknown-port" || slug == "unknown-chassis" ||
         slug == "physnet-without-bridge" || slug == "needs-unmanaged-part" || slug == "nat-without-gateway";
}

std::vector<Span> confirmed_references(const resources::Context& context) {
  std::vector<Span> places;
  const auto confirm = [&](const RowSpec& row, const std::string& key, bool found) {
    if (found && row.places.has(key)) places.push_back(row.places.at(key));
  };
  const auto each = [&](const RowKind& kind, const auto& visit) {
    for (const auto& [key, row] : context.desired.rows_of(kind)) visit(row);
  };
  const auto names_port = [&](const char* key, const RowKind& kind) {
    return [&, key, of = &kind](const RowSpec& row) {
      confirm(row, key, !row.text(key).empty() && has_unmanaged(context, *of, row.text(key)));
    };
  };
  for (const RowKind* kind : catalog::kinds_with_match())
    each(*kind, [&](const RowSpec& row) { confirm(row, "match", is_confirmed(context, row.text("match"))); });
  each(catalog::logical_router_port(), names_port("peer", catalog::logical_router_port()));
  each(catalog::static_route(), names_port("output-port", catalog::logical_router_port()));
  each(catalog::nat(), names_port("logical-port", catalog::logical_switch_port()));
  each(catalog::logical_switch_port(), names_port("parent-name", catalog::logical_switch_port()));
  for (const RowKind* kind : {&catalog::bfd(), &catalog::static_mac_binding()})
    each(*kind, names_port("logical-port", catalog::logical_router_port()));
  const ChassisView& chassis = live_chassis(context);
  each(catalog::logical_router(), [&](const RowSpec& row) {
    confirm_router_parts(context, row, places);
    confirm(row, "options.chassis",
            are_registered(chassis, configured_entry(row, "options", "chassis"), false));
  });
  for (const RowKind* kind : {&catalog::ha_chassis(), &catalog::gateway_chassis()})
    each(*kind, [&](const RowSpec& row) {
      confirm(row, "chassis-name", are_registered(chassis, row.text("chassis-name"), false));
    });
  for (const RowSpec* port : ports_with_options(context)) {
    const auto option = [&](const char* key) { return configured_entry(*port, "options", key); };
    confirm(*port, "options.router-port",
            has_unmanaged(context, catalog::logical_router_port(), option("router-port")));
    confirm(*port, "options.requested-chassis", are_registered(chassis, option("requested-chassis"), true));
    confirm(*port, "options.network_name", std::ranges::any_of(chassis.by_name, [&](const auto& one) {
      return one.second.physnets && one.second.physnets->contains(option("network_name"));
    }));
  }
  return places;
}

}  // namespace kiln::health
