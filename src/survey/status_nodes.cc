#include <algorithm>

#include "base/option_flag.h"
#include "base/text.h"
#include "model/silence.h"
#include "resources/bgp/bgp.h"
#include "resources/central/central.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/provider/provider.h"
#include "resources/relay/relay.h"
#include "survey/status_parts.h"

// Nodes and their services; chassis as the southbound has them.

namespace kiln::survey {
namespace {

RowsLook bindings_look() {
  return {Database::southbound, "Port_Binding", {"chassis"}};
}

/// "ovn-northd" of "ovn-northd.service".
std::string short_unit(const std::string& unit) {
  return unit.substr(0, unit.rfind('.'));
}

std::string state_of(const ServiceKind& service, const NodeSpec& node, const Facts& facts) {
  const HostName& host = node.name;
  std::vector<std::string> troubles;
  std::size_t running = 0;
  bool drained = false;
  for (const DaemonKind* daemon : service.daemons()) {
    const std::string& unit = daemon->unit;
    if (facts.unknown(host, UnitLook{unit})) return "unknown";
    const auto* seen = facts.seen<UnitSeen>(host, UnitLook{unit});
    if (node.drained() && daemon->stops_in_maintenance) {
      drained = true;
      if (seen && seen->active_state == "active") troubles.push_back(short_unit(unit) + " running");
      continue;
    }
    if (seen && seen->active_state == "active")
      ++running;
    else
      troubles.push_back(short_unit(unit) + ' ' + (seen ? seen->active_state : "not installed"));
  }
  if (troubles.empty()) return drained ? "maintenance" : "running";
  const bool failed =
      std::ranges::any_of(troubles, [](const std::string& text) { return text.ends_with("failed"); });
  if (running == 0 && !failed && !drained) return "stopped";
  return "degraded (" + join(troubles, ", ") + ')';
}

std::string provider_state(const Desired& desired, const NodeSpec& node, const Facts& facts) {
  const auto seen =
      resources::provider_on(facts, node.name, resources::provider_look(desired.provider, node));
  const std::string of_unit = state_of(service_kind(kProviderService), node, facts);
  if (of_unit != "running" || !seen) return seen ? of_unit : "unknown";
  return seen->is_healthy() ? of_unit : seen->answers() ? "degraded (no database)" : "degraded (no answer)";
}

std::string relay_status(const Desired& desired, const NodeSpec& node, const resources::Placement& placement,
                         const Facts& facts) {
  const std::string of_unit = state_of(service_kind(kRelayService), node, facts);
  const resources::RelayState state = resources::relay_state(facts, node.name, node.address);
  if (of_unit != "running") return of_unit;
  if (state == resources::RelayState::unknown) return "unknown";
  const bool rbac =
      desired.central.rbac && resources::why_no_rbac(desired, placement.centrals, facts).empty();
  const std::string problem = resources::relay_problem(state, rbac);
  return problem.empty() ? of_unit : "degraded (" + problem + ')';
}

NodeStatus node_of(const Desired& desired, const NodeSpec& node, const resources::Placement& placement,
                   const Facts& facts) {
  NodeStatus status;
  status.name = node.name;
  status.address = node.address;
  status.maintenance = node.drained();
  status.former = node.former;
  status.problem = why_silent(facts, node.name);
  status.reachable = !facts.unknown(node.name, HostLook{});
  status.ovn_version = upstream_version(facts, node.name, kOvnPackage);
  status.ovs_version = upstream_version(facts, node.name, kOvsPackage);
  if (!status.reachable) return status;
  for (const ServiceKind& service : service_kinds()) {
    const bool wanted = resources::runs_service(desired, placement, node.name, service.name);
    if (!wanted && service.has_own_unit() && !facts.seen(node.name, FileLook{service.mark})) continue;
    std::string state = state_of(service, node, facts);
    if (wanted && service.name == kProviderService) state = provider_state(desired, node, facts);
    if (wanted && service.name == kRelayService) state = relay_status(desired, node, placement, facts);
    status.services.push_back({.name = service.name, .wanted = wanted, .state = std::move(state)});
  }
  if (const ovsdb::Value* ids = resources::switch_external_ids(facts, node.name);
      ids && placement.has(node.name, "chassis"))
    status.binding_host_id = ids->at("system-id").value_or("");
  return status;
}

std::vector<std::string> encaps_of(const ovsdb::Row& chassis, const RowsSeen* encaps) {
  std::vector<std::string> texts;
  for (const Uuid& uuid : column(chassis, "encaps").as_uuids()) {
    if (!encaps || !encaps->rows().contains(uuid)) continue;
    const ovsdb::Row& row = encaps->rows().at(uuid);
    texts.push_back(column(row, "type").as_string().value_or("") + ' ' +
                    column(row, "ip").as_string().value_or(""));
  }
  std::ranges::sort(texts);
  return texts;
}

std::map<Uuid, std::int64_t> ports_by_chassis(const Facts& facts) {
  std::map<Uuid, std::int64_t> ports;
  if (const auto* bindings = facts.seen<RowsSeen>(kCluster, bindings_look()))
    for (const auto& [uuid, row] : bindings->rows())
      if (const auto chassis = column(row, "chassis").as_uuid()) ++ports[*chassis];
  return ports;
}

void note_missing(const RowsSeen& chassis, std::vector<NodeStatus>& nodes) {
  for (NodeStatus& node : nodes) {
    if (node.maintenance) continue;
    const auto service = std::ranges::find(node.services, "chassis", &ServiceStatus::name);
    if (service == node.services.end() || !service->wanted || chassis.names().contains(node.name)) continue;
    if (node.problem.empty()) node.problem = "not registered as a chassis in OVN_Southbound";
  }
}

}  // namespace

std::vector<Probe> node_probes(const Desired& desired) {
  std::vector<Probe> probes;
  for (const auto& [name, node] : desired.nodes) {
    probes.push_back({name, HostLook{}});
    for (const char* package : {kOvnPackage, kOvsPackage}) probes.push_back({name, PackageLook{package}});
    for (const DaemonKind& daemon : daemon_kinds()) probes.push_back({name, UnitLook{daemon.unit}});
  }
  return probes;
}

std::vector<NodeStatus> nodes_of(const Desired& desired, const resources::Placement& placement,
                                 const Facts& facts) {
  std::vector<NodeStatus> nodes;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    nodes.push_back(node_of(desired, *node, placement, facts));
  return nodes;
}

RowsLook registered_look() {
  return {Database::southbound, "Chassis", {"encaps", "hostname", "name", "other_config"}};
}

bool is_remote_chassis(const ovsdb::Row& row) {
  return turns_on(column(row, "other_config").at("is-remote").value_or(""));
}

std::vector<Probe> chassis_probes() {
  return {{kCluster, registered_look()}, {kCluster, resources::encaps_look()}, {kCluster, bindings_look()}};
}

std::vector<ChassisStatus> chassis_of(const Desired& desired, const Facts& facts,
                                      std::vector<NodeStatus>& nodes) {
  const auto* rows = facts.seen<RowsSeen>(kCluster, registered_look());
  if (!rows) return {};
  const auto* encaps = facts.seen<RowsSeen>(kCluster, resources::encaps_look());
  std::map<Uuid, std::int64_t> ports = ports_by_chassis(facts);
  std::vector<ChassisStatus> chassis;
  for (const auto& [name, uuid] : rows->names()) {
    const ovsdb::Row& row = rows->rows().at(uuid);
    chassis.push_back({.name = name,
                       .node = desired.nodes.contains(name) ? name : "",
                       .hostname = column(row, "hostname").as_string().value_or(""),
                       .encaps = encaps_of(row, encaps),
                       .ports = ports[uuid],
                       .external = desired.connects_directly() || is_remote_chassis(row)});
  }
  note_missing(*rows, nodes);
  return chassis;
}

}  // namespace kiln::survey
