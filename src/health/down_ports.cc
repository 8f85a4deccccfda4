#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "health/network_parts.h"
#include "health/works.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/spec.h"
#include "model/trouble.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"

namespace kiln::health {
namespace {

/// The nodes with an interface for each port, by port name.
std::map<std::string, std::vector<HostName>> nodes_by_iface_id(const resources::Context& context) {
  std::map<std::string, std::vector<HostName>> nodes;
  for (const auto& [name, node] : context.desired.nodes)
    if (const auto* interfaces = context.facts.seen<RowsSeen>(name, resources::interfaces_look()))
      for (const auto& [uuid, row] : interfaces->rows())
        if (const auto port = column(row, "external_ids").at("iface-id")) nodes[*port].push_back(name);
  return nodes;
}

bool explains_down_port(const Trouble& trouble, const WorkloadSpec& workload) {
  const std::string& kind = trouble.resource.kind;
  return kind == kNorthdKind || trouble.resource == resources::workload_id(workload.name) ||
         trouble.resource == resources::chassis_id(workload.node) ||
         trouble.resource == resources::openvswitch_id(workload.node);
}

}  // namespace

void add_down_port_troubles(const resources::Context& context, std::vector<Trouble>& troubles) {
  std::vector<const WorkloadSpec*> down;
  for (const auto& [name, workload] : context.desired.workloads) {
    const network::Row* port =
        resources::live_model(context).find(catalog::logical_switch_port(), workload.port);
    if (port != nullptr && port->spec() != nullptr && port->name() == port->spec()->row_name() &&
        port->flag("enabled") && !port->column("up").as_bool().value_or(false))
      down.push_back(&workload);
  }
  if (down.empty()) return;
  auto plugged = nodes_by_iface_id(context);
  const std::vector<const NodeSpec*> at_work = chassis_at_work(context);
  for (const WorkloadSpec* workload : down) {
    const std::string port = context.desired.find(catalog::logical_switch_port(), workload->port)->row_name();
    // A missing interface or a stopped ovn-controller is a change of the plan. Two interfaces take the port
    // from each other in turn, which the check `iface-ids` reports.
    if (plugged[port] != std::vector{workload->node} ||
        std::ranges::find(at_work, workload->node, &NodeSpec::name) == at_work.end() ||
        std::ranges::any_of(troubles, [&](const Trouble& one) { return explains_down_port(one, *workload); }))
      continue;
    // The owner of an attached interface may delete it at any time, as a stopped VM does.
    if (const auto* host = context.facts.seen<HostSeen>(workload->node, HostLook{});
        !workload->has_namespace() && host != nullptr && host->find_link(workload->attach) == nullptr)
      continue;
    troubles.push_back(
        {resources::workload_id(workload->name), workload->node,
         "port " + port + " is down: its interface exists, but ovn-controller has not bound it",
         "check `requested-chassis` and `iface-id-ver` in the port's options, then run `kiln logs " +
             workload->node + " ovn-controller`",
         Passing::soon, workload->places.at("port")});
  }
}

}  // namespace kiln::health
