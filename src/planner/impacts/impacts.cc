#include "planner/impacts/impacts.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/state.h"
#include "ovsdb/value.h"
#include "planner/impacts/identity.h"
#include "planner/impacts/parts.h"
#include "resources/context.h"
#include "resources/daemon_status.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_chassis.h"

namespace kiln::planner {
namespace {

/// The verb for a change that stops a chassis, or null for any other change.
const char* stopping_verb(const Change& change, const Desired& desired) {
  if (change.id.kind != kChassisKind) return nullptr;
  if (change.verb == Verb::remove) return "removing";
  const auto node = desired.nodes.find(change.id.name);
  return change.verb == Verb::update && node != desired.nodes.end() && node->second.drained() ? "draining"
                                                                                              : nullptr;
}

bool deletes_a(const Change& change, const RowKind& kind) {
  return change.verb == Verb::remove && change.id.kind == kind.name;
}

std::vector<std::string> ports_bound_on(const resources::Context& context, const HostName& node) {
  std::set<std::string> names;
  const health::Bindings& bindings = health::live_bindings(context);
  const auto* interfaces = context.facts.seen<RowsSeen>(node, resources::interfaces_look());
  if (bindings) {
    for (const auto& [port, chassis] : *bindings)
      if (chassis == node) names.insert(port);
  } else if (interfaces != nullptr && resources::is_active(context.facts, node, resources::kControllerUnit)) {
    for (const auto& [uuid, row] : interfaces->rows())
      if (const auto port = column(row, "external_ids").at("iface-id")) names.insert(*port);
  }
  const RowsSeen* ports = resources::rows_seen(context.facts, catalog::logical_switch_port());
  if (ports == nullptr) return {names.begin(), names.end()};
  std::vector<std::string> listed;
  for (const std::string& name : names) {
    const auto named = ports->names().find(name);
    if (named == ports->names().end()) continue;
    const ovsdb::Row& row = ports->rows().at(named->second);
    if (text_in(row, "type") == "router") continue;  // it is listed with its gateway
    listed.push_back(name + (resources::is_of(row, context.desired.cluster.name) ? "" : " (unmanaged)"));
  }
  return listed;
}

std::string gateway_name(const health::LiveGateway& gateway) {
  return gateway.text() + (gateway.managed ? "" : " (unmanaged)");
}

void add_impacts_of_node(const resources::Context& context, const HostName& node,
                         const std::map<HostName, std::string>& stopping, std::vector<Impact>& impacts) {
  const network::Environment& known = health::live_environment(context);
  const auto stays_available = [&](const std::string& name) {
    const auto found = known.chassis.find(name);
    if (stopping.contains(name)) return false;
    if (found == known.chassis.end()) return !known.has_all_chassis;
    return !found->second.is_excused && (found->second.is_registered || !known.has_all_chassis);
  };
  std::vector<std::string> lost;
  std::vector<std::string> moved;
  for (const health::LiveGateway& gateway : health::live_gateways(context)) {
    if (std::ranges::count(gateway.candidates, node) == 0 || gateway.active == "") continue;
    const auto next = std::ranges::find_if(gateway.candidates, stays_available);
    if (next == gateway.candidates.end())
      lost.push_back(gateway_name(gateway));
    else if (gateway.active == node)
      moved.push_back(gateway_name(gateway) + " to " + *next);
  }
  const std::string action = stopping.at(node) + ' ' + node;
  add_impact(impacts, action + " disconnects", "bound port", "bound ports", ports_bound_on(context, node));
  add_impact(impacts, action + " stops the last chassis of", "gateway", "gateways", std::move(lost));
  add_impact(impacts, action + " moves", "active gateway", "active gateways", std::move(moved));
}

/// The rows of this kind that the plan deletes.
std::vector<const ovsdb::Row*> deleted_rows(const Plan& plan, const resources::Context& context,
                                            const RowKind& kind) {
  std::vector<const ovsdb::Row*> deleted;
  const RowsSeen* rows = resources::rows_seen(context.facts, kind);
  for (const Change& change : plan.changes)
    if (rows != nullptr && deletes_a(change, kind))
      for (const Uuid& uuid : rows->owned(context.mark(change.id))) deleted.push_back(&rows->rows().at(uuid));
  return deleted;
}

void add_impacts_of_switch_ports(const Plan& plan, const resources::Context& context,
                                 std::vector<Impact>& impacts) {
  std::vector<std::string> bound;
  for (const ovsdb::Row* port : deleted_rows(plan, context, catalog::logical_switch_port())) {
    if (std::string text = bound_port_text(context, *port); !text.empty()) bound.push_back(std::move(text));
  }
  add_impact(impacts, "the plan deletes", "bound port", "bound ports", std::move(bound));
}

void add_impacts_of_router_ports(const Plan& plan, const resources::Context& context,
                                 std::vector<Impact>& impacts) {
  std::set<std::string> ports;
  for (const ovsdb::Row* port : deleted_rows(plan, context, catalog::logical_router_port()))
    ports.insert(text_in(*port, "name"));
  if (ports.empty()) return;
  std::set<std::string> routers;
  for (const ovsdb::Row* router : deleted_rows(plan, context, catalog::logical_router()))
    routers.insert(text_in(*router, "name"));
  const auto is_deleted = [&](const health::LiveGateway& gateway) {
    return gateway.port.empty() ? gateway.managed && routers.contains(gateway.router)
                                : ports.contains(gateway.port);
  };
  const std::vector<health::LiveGateway>& gateways = health::live_gateways(context);
  std::vector<std::string> names;
  for (const health::LiveGateway& gateway : gateways) {
    if (!is_deleted(gateway) || gateway.active == "") continue;
    const bool is_last = std::ranges::all_of(gateways, [&](const health::LiveGateway& other) {
      return other.router != gateway.router || is_deleted(other);
    });
    names.push_back(gateway.text() + (gateway.active ? " on " + *gateway.active : "") +
                    (is_last && !gateway.port.empty() ? " (its last gateway)" : ""));
  }
  add_impact(impacts, "the plan deletes", "gateway", "gateways", std::move(names));
}

}  // namespace

bool may_have_impacts(const Plan& plan, const Desired& desired) {
  return std::ranges::any_of(plan.changes, [&](const Change& change) {
    return stopping_verb(change, desired) != nullptr || deletes_a(change, catalog::logical_switch_port()) ||
           deletes_a(change, catalog::logical_router_port()) || may_change_identity(change);
  });
}

std::vector<Impact> impacts_of(const Plan& plan, const resources::Context& context) {
  std::map<HostName, std::string> stopping;
  for (const Change& change : plan.changes)
    if (const char* verb = stopping_verb(change, context.desired)) stopping.emplace(change.id.name, verb);
  std::vector<Impact> impacts;
  for (const auto& [node, verb] : stopping) add_impacts_of_node(context, node, stopping, impacts);
  add_impacts_of_switch_ports(plan, context, impacts);
  add_impacts_of_router_ports(plan, context, impacts);
  add_identity_impacts(plan, context, impacts);
  return impacts;
}

}  // namespace kiln::planner
