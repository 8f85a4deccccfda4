#include "serve/gateway_guard.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "model/loss.h"
#include "network/provider_gateways.h"
#include "serve/networking/router_port_rows.h"

namespace kiln::serve {
namespace {

using Priorities = GatewayChange::Priorities;

/// The chassis that OVN prefers among those that exist, or "".
std::string first_existing(const Priorities& members, const ChassisSeen& chassis) {
  std::pair<int, std::string> best;
  for (const auto& [name, priority] : members)
    if (chassis.may_exist(name)) best = std::max(best, {priority, name});
  return best.second;
}

/// False if the router's inner networks have only its own ports, and those of guests that are down.
bool may_have_guests(const Store& store, const Object& router) {
  for (const Uuid& own : store.rows_with(Type::port, "device_id", router.id()))
    if (const std::optional<Object> port = store.load(Type::port, own);
        port && text(port->doc, "device_owner") == kInterfaceOwner)
      for (const Uuid& on : store.parents_of(catalog::logical_switch_port(), own))
        for (const Uuid& other :
             ovsdb::column(store.columns_of(catalog::logical_switch(), on), "ports").as_uuids())
          if (const ovsdb::Row& row = store.columns_of(catalog::logical_switch_port(), other);
              other != own && (!text_in(row, "type").empty() || ovsdb::column(row, "up").as_bool() != false))
            return true;
  return false;
}

/// Nothing if the port is no gateway, or keeps its chassis.
std::optional<GatewayChange> change_of(const Store& store, const Object& port, const Object& router) {
  const std::optional<Object> network = store.load(Type::network, text(port.doc, "network_id"));
  const std::string& name = text(router.doc, "name");
  GatewayChange change;
  change.subject = "router/" + (name.empty() ? "router-" + router.id() : name);
  change.physnet = network ? text(network->doc, "provider:physical_network") : "";
  for (const Uuid& uuid : store.marked(catalog::ha_chassis(), mark_for(Type::port, port.id()))) {
    const ovsdb::Row& row = store.columns_of(catalog::ha_chassis(), uuid);
    change.now[text_in(row, "chassis_name")] =
        static_cast<int>(ovsdb::column(row, "priority").as_integer().value_or(0));
  }
  const std::vector<std::string> zones = texts_in(router.doc.at("availability_zone_hints"));
  change.next = network::gateway_priorities(
      router.id(), store.own_settings().gateways.candidates(change.physnet, zones), change.now);
  if (change.now.empty() || change.next.empty() ||
      std::ranges::equal(change.now | std::views::keys, change.next | std::views::keys))
    return std::nullopt;
  change.port = port.id();
  change.active = hosting_chassis(store, port.id());
  change.may_have_guests = may_have_guests(store, router);
  return change;
}

/// OVN binds a gateway that has several chassis only on one that has a BFD session with another.
std::string why_left_alone(const GatewayChange& change, const std::string& holder,
                           const ChassisSeen& chassis) {
  const auto others = [&](const Priorities& members) {
    std::vector<std::string> names;
    for (const auto& [name, priority] : members)
      if (name != holder && chassis.may_exist(name)) names.push_back(name);
    return names;
  };
  const std::vector<std::string> now = others(change.now);
  const std::vector<std::string> next = others(change.next);
  if (next.empty() || (!now.empty() && std::ranges::includes(next, now)) ||
      std::ranges::any_of(next, [&](const std::string& name) { return chassis.following.contains(name); }))
    return "";
  return fmt::format("it would need a BFD session, but ovn-controller on {} is not seen to answer",
                     join(next, " or "));
}

/// Why the change would stop a gateway that `active` holds, or "".
std::string why_gateway_stops(const GatewayChange& change, const std::string& active,
                              const ChassisSeen& chassis) {
  const auto& mappings = chassis.mappings;
  if (!change.now.contains(active) || (!mappings && !change.may_have_guests)) return "";
  const auto lacks_physnet = [&](const std::string& name) {
    return !change.physnet.empty() && mappings && mappings->contains(name) &&
           std::ranges::none_of(mappings->at(name), [&](const std::string& one) {
             return one.starts_with(change.physnet + ':');
           });
  };
  if (lacks_physnet(active)) return "";
  if (change.next.contains(active)) return why_left_alone(change, active, chassis);
  if (!mappings) return "kiln cannot see whether another chassis can hold it: " + mappings.error().text();
  // A member that outranks the active one is down.
  Priorities next = change.next;
  std::erase_if(next, [&](const auto& one) {
    return change.now.contains(one.first) && change.now.at(one.first) > change.now.at(active);
  });
  const std::string successor = first_existing(next, chassis);
  if (successor.empty()) return "none of its new chassis runs";
  if (lacks_physnet(successor)) return successor + " lacks physical network " + change.physnet;
  if (!chassis.following.contains(successor)) return "ovn-controller on " + successor + " does not answer";
  return why_left_alone(change, successor, chassis);
}

}  // namespace

std::optional<std::string> hosting_chassis(const Store& store, const std::string& port) {
  const RowKind& kind = catalog::logical_router_port();
  const std::vector<Uuid> rows = store.named(kind, router_port_name(port));
  if (rows.empty() || !store.has_column(kind.table, "status")) return std::nullopt;
  return ovsdb::column(store.columns_of(kind, rows.front()), "status").at("hosting-chassis").value_or("");
}

std::vector<GatewayChange> gateway_changes(const Store& store) {
  std::vector<GatewayChange> changes;
  for (const Uuid& uuid : store.rows_with(Type::router))
    if (const std::optional<Object> router = store.load(Type::router, uuid))
      for (const Uuid& row : store.rows_with(Type::port, "device_id", router->id()))
        if (const std::optional<Object> port = store.load(Type::port, row))
          if (std::optional<GatewayChange> change = change_of(store, *port, *router))
            changes.push_back(std::move(*change));
  return changes;
}

std::string why_gateways_stay(const std::vector<GatewayChange>& changes, const ChassisSeen& chassis) {
  std::string first;
  std::vector<std::string> subjects;
  for (const GatewayChange& change : changes) {
    const std::string active = change.active.value_or(first_existing(change.now, chassis));
    const std::string why = why_gateway_stops(change, active, chassis);
    if (why.empty()) continue;
    subjects.push_back(change.subject);
    if (first.empty())
      first = fmt::format("the gateway of {} works on {}, and {}", change.subject, active, why);
  }
  return first.empty()
             ? ""
             : first + "; to change it anyway, run `kiln provider sync" + options_to_accept(subjects) + '`';
}

}  // namespace kiln::serve
