#include "health/live_network.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "health/works.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/placement.h"
#include "resources/rows/owned.h"

namespace kiln::health {
namespace {

using resources::Context;

RowsLook chassis_config_look() {
  return {Database::southbound, "Chassis", {"hostname", "name", "other_config"}};
}
RowsLook port_bindings_look() {
  return {Database::southbound, "Port_Binding", {"chassis", "logical_port"}};
}
RowsLook gateway_chassis_look() {
  return {Database::northbound, "Gateway_Chassis", {"chassis_name", "priority"}};
}
/// Since OVN 23.09, ovn-northd copies the chassis of a gateway port into this column.
RowsLook router_port_status_look() {
  return {Database::northbound, "Logical_Router_Port", {"status"}};
}

const ovsdb::Row* row_in(const ovsdb::Table& rows, const Uuid& uuid) {
  const auto found = rows.find(uuid);
  return found == rows.end() ? nullptr : &found->second;
}

bool is_enabled(const ovsdb::Row& row) {
  return column(row, "enabled").as_bool().value_or(true);
}

/// The physnets in a value of ovn-bridge-mappings for whose bridge `exists` is true.
template <typename Exists>
std::set<std::string> mapped_physnets(const std::string& mappings, const Exists& exists) {
  std::set<std::string> physnets;
  for (const std::string& mapping : split(mappings, ','))
    if (const std::vector<std::string> parts = split(mapping, ':'); parts.size() == 2 && exists(parts[1]))
      physnets.insert(parts[0]);
  return physnets;
}

std::optional<std::set<std::string>> physnets_of_node(const Context& context, const NodeSpec& node) {
  const ovsdb::Value* ids = resources::switch_external_ids(context.facts, node.name);
  const auto* bridges = context.facts.seen<RowsSeen>(node.name, resources::bridges_look());
  if (ids == nullptr || bridges == nullptr) return std::nullopt;
  const std::string key = "ovn-bridge-mappings";
  return mapped_physnets(ids->at(key + '-' + node.name).value_or(ids->at(key).value_or("")),
                         [&](const std::string& bridge) {
                           return bridges->names().contains(bridge) || node.bridges.contains(bridge);
                         });
}

ChassisView read_chassis(const Context& context) {
  ChassisView view;
  if (const auto* rows = context.facts.seen<RowsSeen>(kCluster, chassis_config_look())) {
    view.complete = true;
    for (const auto& [uuid, row] : rows->rows())
      view.by_name[text_in(row, "name")] = {
          .hostname = text_in(row, "hostname"),
          .registered = true,
          .physnets = mapped_physnets(column(row, "other_config").at("ovn-bridge-mappings").value_or(""),
                                      [](const std::string&) { return true; })};
  }
  for (const auto& [name, node] : context.desired.nodes) {
    const bool is_node = node.stays() && context.placement.has(name, "chassis");
    if (!is_node && !view.by_name.contains(name)) continue;
    LiveChassis& chassis = view.by_name[name];
    const auto* host = context.facts.seen<HostSeen>(name, HostLook{});
    chassis.is_node = is_node;
    chassis.excused = !is_node || node.drained() || host == nullptr || context.options.scope.excludes(name);
    if (host != nullptr && chassis.hostname.empty()) chassis.hostname = host->hostname;
    if (auto physnets = physnets_of_node(context, node)) chassis.physnets = std::move(physnets);
  }
  return view;
}

Bindings read_bindings(const Context& context) {
  const auto* bindings = context.facts.seen<RowsSeen>(kCluster, port_bindings_look());
  const auto* chassis = context.facts.seen<RowsSeen>(kCluster, chassis_config_look());
  if (bindings == nullptr || chassis == nullptr) return std::nullopt;
  std::map<std::string, std::string> bound;
  for (const auto& [uuid, row] : bindings->rows())
    if (const auto on = column(row, "chassis").as_uuid())
      if (const ovsdb::Row* host = row_in(chassis->rows(), *on))
        bound.emplace(text_in(row, "logical_port"), text_in(*host, "name"));
  return bound;
}

using Ranked = std::vector<std::pair<std::int64_t, std::string>>;

std::vector<std::string> by_falling_priority(Ranked ranked) {
  std::ranges::sort(ranked, [](const auto& left, const auto& right) {
    return std::tie(right.first, left.second) < std::tie(left.first, right.second);
  });
  std::vector<std::string> names;
  for (auto& [priority, name] : ranked) names.push_back(std::move(name));
  return names;
}

/// An HA chassis group overrides the column gateway_chassis.
std::vector<std::string> candidates_of_port(const Context& context, const ovsdb::Row& port) {
  Ranked ranked;
  const auto add = [&](const ovsdb::Table& members, const ovsdb::Value& uuids) {
    for (const Uuid& uuid : uuids.as_uuids())
      if (const ovsdb::Row* member = row_in(members, uuid))
        ranked.emplace_back(column(*member, "priority").as_integer().value_or(0),
                            text_in(*member, "chassis_name"));
  };
  if (const auto uuid = column(port, "ha_chassis_group").as_uuid()) {
    if (const ovsdb::Row* group = row_in(live_rows(context, catalog::ha_chassis_group()), *uuid))
      add(live_rows(context, catalog::ha_chassis()), column(*group, "ha_chassis"));
  } else if (const auto* members = context.facts.seen<RowsSeen>(kCluster, gateway_chassis_look())) {
    add(members->rows(), column(port, "gateway_chassis"));
  }
  return by_falling_priority(std::move(ranked));
}

std::string bound_to(const std::map<std::string, std::string>& bindings, const std::string& port) {
  const auto found = bindings.find(port);
  return found == bindings.end() ? "" : found->second;
}

std::optional<std::string> active_of_port(const Context& context, const Uuid& uuid, const std::string& name) {
  if (const Bindings& bindings = live_bindings(context)) return bound_to(*bindings, "cr-" + name);
  const auto* ports = context.facts.seen<RowsSeen>(kCluster, router_port_status_look());
  if (ports == nullptr || std::ranges::count(ports->lacking().columns, "status") > 0) return std::nullopt;
  const ovsdb::Row* port = row_in(ports->rows(), uuid);
  if (port == nullptr || never_had_northd(context.facts)) return std::nullopt;
  return column(*port, "status").at("hosting-chassis").value_or("");
}

void add_gateways_of(const Context& context, const ovsdb::Row& router, std::vector<LiveGateway>& gateways) {
  const std::string chassis = column(router, "options").at("chassis").value_or("");
  const Bindings& bindings = live_bindings(context);
  const LiveGateway common{.router = text_in(router, "name"),
                           .port = {},
                           .spec = spec_of(context, catalog::logical_router(), router),
                           .managed = resources::is_of(router, context.desired.cluster.name),
                           .candidates = {chassis},
                           .active = {}};
  std::optional<LiveGateway> whole;
  for (const Uuid& uuid : column(router, "ports").as_uuids()) {
    const ovsdb::Row* port = row_in(live_rows(context, catalog::logical_router_port()), uuid);
    if (port == nullptr || !is_enabled(*port)) continue;
    const std::string name = text_in(*port, "name");
    if (!chassis.empty()) {
      if (!whole) whole = common;
      if (bindings && whole->active.value_or("").empty()) whole->active = bound_to(*bindings, name);
    } else if (!column(*port, "ha_chassis_group").empty() || !column(*port, "gateway_chassis").empty()) {
      LiveGateway& gateway = gateways.emplace_back(common);
      gateway.port = name;
      gateway.spec = spec_of(context, catalog::logical_router_port(), *port);
      gateway.candidates = candidates_of_port(context, *port);
      gateway.active = active_of_port(context, uuid, name);
    }
  }
  if (whole) gateways.push_back(std::move(*whole));
}

}  // namespace

std::vector<Probe> binding_probes() {
  return {{kCluster, chassis_config_look()},
          {kCluster, port_bindings_look()},
          {kCluster, gateway_chassis_look()},
          {kCluster, router_port_status_look()}};
}

std::vector<Probe> live_network_probes(const Desired& desired, const resources::Placement& placement) {
  if (!manages_rows(desired, placement) || desired.mode() == Mode::sandbox) return {};
  const auto has_gateway = [&](const RowKind& kind, const auto& is_gateway) {
    return std::ranges::any_of(desired.rows_of(kind),
                               [&](const auto& row) { return is_gateway(row.second); });
  };
  if (has_gateway(catalog::logical_router(),
                  [](const RowSpec& row) { return !configured_entry(row, "options", "chassis").empty(); }) ||
      has_gateway(catalog::logical_router_port(),
                  [](const RowSpec& row) { return !row.text("ha-chassis-group").empty(); }) ||
      !desired.rows_of(catalog::gateway_chassis()).empty())
    return binding_probes();
  // NAT rules without a configured gateway rely on an unmanaged one.
  if (!desired.rows_of(catalog::nat()).empty()) return binding_probes();
  std::vector<Probe> probes;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) {
    if (std::get<TextMap>(port.at("options")).empty()) continue;
    if (!configured_entry(port, "options", "network_name").empty()) return binding_probes();
    if (probes.empty() && !configured_entry(port, "options", "requested-chassis").empty())
      probes.push_back({kCluster, chassis_config_look()});
  }
  // A gateway may have been added to a managed router by hand.
  if (!desired.rows_of(catalog::logical_router()).empty())
    probes.insert(probes.end(), {{kCluster, gateway_chassis_look()}, {kCluster, router_port_status_look()}});
  return probes;
}

std::string text_in(const ovsdb::Row& row, const char* name) {
  return column(row, name).as_string().value_or("");
}

std::string configured_entry(const RowSpec& row, const char* map, const std::string& key) {
  const auto& entries = std::get<TextMap>(row.at(map));
  const auto found = entries.find(key);
  return found == entries.end() ? "" : found->second;
}

const Span& place_of_entry(const RowSpec& row, const std::string& map, const std::string& key) {
  const std::string entry = map + '.' + key;
  return row.places.at(row.places.has(entry) ? entry : map);
}

const ovsdb::Table& live_rows(const Context& context, const RowKind& kind) {
  static const ovsdb::Table kNoRows;
  const RowsSeen* seen = resources::rows_seen(context.facts, kind);
  return seen == nullptr ? kNoRows : seen->rows();
}

const ovsdb::Row* live_row(const Context& context, const RowSpec& spec) {
  const RowsSeen* seen = resources::rows_seen(context.facts, *spec.kind);
  if (seen == nullptr) return nullptr;
  const std::vector<Uuid> owned = seen->owned(context.mark({spec.kind->name, spec.key()}));
  if (!owned.empty()) return row_in(seen->rows(), owned.front());
  const std::optional<Uuid> moved = resources::row_of(context, spec);
  return moved ? row_in(seen->rows(), *moved) : nullptr;
}

const RowSpec* spec_of(const Context& context, const RowKind& kind, const ovsdb::Row& row) {
  const auto id =
      read_owner_mark(context.desired.cluster.name, column(row, "external_ids").at(kOwnerKey).value_or(""));
  return id && id->kind == kind.name ? context.desired.find(kind, id->name) : nullptr;
}

const std::vector<const RowSpec*>& ports_with_options(const Context& context) {
  const auto find = [&] {
    std::vector<const RowSpec*> ports;
    for (const auto& [key, port] : context.desired.rows_of(catalog::logical_switch_port()))
      if (!std::get<TextMap>(port.at("options")).empty()) ports.push_back(&port);
    return ports;
  };
  return *context.cached<std::vector<const RowSpec*>>(find, "ports with options");
}

const ChassisView& live_chassis(const Context& context) {
  return *context.cached<ChassisView>([&] { return read_chassis(context); });
}

const Bindings& live_bindings(const Context& context) {
  return *context.cached<Bindings>([&] { return read_bindings(context); }, "bindings");
}

std::string LiveGateway::text() const {
  return port.empty() ? "gateway router " + router : "gateway port " + port + " of router " + router;
}

const std::vector<LiveGateway>& live_gateways(const Context& context) {
  return *context.cached<std::vector<LiveGateway>>([&] {
    std::vector<LiveGateway> gateways;
    for (const auto& [uuid, router] : live_rows(context, catalog::logical_router()))
      if (is_enabled(router)) add_gateways_of(context, router, gateways);
    std::ranges::sort(gateways, {}, [](const LiveGateway& one) { return std::tie(one.router, one.port); });
    return gateways;
  });
}

std::vector<std::string> configured_candidates(const Desired& desired, const RowSpec& row) {
  if (row.kind == &catalog::logical_router()) {
    const std::string chassis = configured_entry(row, "options", "chassis");
    return chassis.empty() ? std::vector<std::string>() : std::vector{chassis};
  }
  Ranked ranked;
  if (const RowSpec* group = desired.find(catalog::ha_chassis_group(), row.text("ha-chassis-group")))
    for (const RowSpec* member : desired.rows_in(*group, catalog::ha_chassis()))
      ranked.emplace_back(std::get<std::optional<int>>(member->at("priority")).value_or(0),
                          member->text("chassis-name"));
  if (row.text("ha-chassis-group").empty())
    for (const RowSpec* member : desired.rows_in(row, catalog::gateway_chassis()))
      ranked.emplace_back(number_of(member->at("priority")).value_or(0), member->text("chassis-name"));
  return by_falling_priority(std::move(ranked));
}

}  // namespace kiln::health
