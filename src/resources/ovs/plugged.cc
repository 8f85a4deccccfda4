#include "resources/ovs/plugged.h"

#include <set>

#include "resources/context.h"
#include "resources/host/mark.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"

namespace kiln::resources {
namespace {

std::set<std::string> plugged_on(const Context& context, const HostName& host) {
  std::set<std::string> names;
  if (const auto* rows = context.facts.seen<RowsSeen>(host, interfaces_look()))
    for (const auto& [uuid, row] : rows->rows())
      if (const auto name = column(row, "external_ids").at("iface-id")) names.insert(*name);
  return names;
}

}  // namespace

bool is_switch_stopped(const Context& context, const HostName& host) {
  const Facts& facts = context.facts;
  const bool adopts = context.desired.cluster.adopt && context.placement.has(host, "switch");
  if (!adopts && facts.absent(host, FileLook{kMarkPath})) return false;
  const auto* server = facts.seen<UnitSeen>(host, UnitLook{std::string(server_unit(Database::open_vswitch))});
  return server && server->active_state != "active" &&
         facts.seen<DatabaseFileSeen>(host, DatabaseFileLook{Database::open_vswitch});
}

std::vector<Silent> silent_hosts(const Context& context) {
  const auto* chassis = context.facts.seen<RowsSeen>(kCluster, chassis_look());
  std::vector<Silent> silent;
  for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
    const bool down = is_switch_stopped(context, node->name);
    if (!down && chassis && !chassis->names().contains(node->name)) continue;  // nothing is bound there
    const auto told = context.facts.all().find({node->name, ports_look()});
    if (down || (told != context.facts.all().end() && std::holds_alternative<Unknown>(told->second)))
      silent.push_back({node->name, down});
  }
  return silent;
}

std::map<std::string, std::string> ports_out_of_reach(const Context& context) {
  std::map<std::string, std::string> held;
  std::set<std::string> within_reach;
  for (const auto& [host, node] : context.desired.nodes)
    for (const std::string& name : plugged_on(context, host))
      if (context.options.scope.excludes(host))
        held.emplace(name, name + " is on " + host + ", which is excluded from this run");
      else
        within_reach.insert(name);
  const std::vector<Silent> silent = silent_hosts(context);
  const auto* ports = context.facts.seen<RowsSeen>(kCluster, switch_ports_look());
  if (silent.empty() || !ports) return held;
  for (const auto& [uuid, row] : ports->rows()) {
    const std::string name = column(row, "name").as_string().value_or("");
    if (column(row, "up").as_bool().value_or(false) && !within_reach.contains(name))
      held.emplace(name, name + " is up, and " + silent.front().name +
                             " did not report whether the port is bound there");
  }
  return held;
}

PortsInUse find_ports_in_use(const Context& context) {
  PortsInUse in_use{.out_of_reach = ports_out_of_reach(context), .names_kept = {}};
  for (const auto& [name, workload] : context.desired.workloads) {
    const bool left_out = context.options.scope.excludes(workload.node);
    if (left_out || context.facts.unknown(workload.node, HostLook{}))
      in_use.names_kept.emplace(workload.port,
                                name + " would lose its port: " + workload.node +
                                    (left_out ? " is excluded from this run" : " is unreachable") +
                                    " and cannot get the port's new name");
  }
  return in_use;
}

const PortsInUse& ports_in_use(const Context& context) {
  return *context.cached<PortsInUse>([&] { return find_ports_in_use(context); });
}

}  // namespace kiln::resources
