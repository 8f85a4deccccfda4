#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "health/network_parts.h"
#include "health/works.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/look.h"
#include "model/spec.h"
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

bool explains_down_port(const Finding& trouble, const WorkloadSpec& workload) {
  const std::string& kind = trouble.resource.kind;
  return kind == kNorthdKind || trouble.resource == resources::workload_id(workload.name) ||
         trouble.resource == resources::chassis_id(workload.node) ||
         trouble.resource == resources::openvswitch_id(workload.node);
}

/// The port that the workload should have bound, or null.
const network::Row* expected_port(const resources::Context& context, const WorkloadSpec& workload) {
  const network::Model& model = resources::live_model(context);
  if (const auto* host = context.facts.seen<HostSeen>(workload.node, HostLook{});
      host != nullptr && !workload.has_namespace())
    if (const LinkSeen* link = host->find_link(workload.attach); link == nullptr || !link->up) return nullptr;
  if (!workload.iface_id.empty())
    return workload.has_namespace() ? nullptr
                                    : model.named(catalog::logical_switch_port(), workload.iface_id);
  const network::Row* port = model.find(catalog::logical_switch_port(), workload.port);
  return port != nullptr && port->spec() != nullptr && port->name() == port->spec()->row_name() ? port
                                                                                                : nullptr;
}

}  // namespace

void add_down_port_troubles(const resources::Context& context, std::vector<Finding>& troubles) {
  std::vector<std::pair<const WorkloadSpec*, std::string>> down;
  for (const auto& [name, workload] : context.desired.workloads)
    if (const network::Row* port = expected_port(context, workload);
        port != nullptr && port->flag("enabled") && !port->column("up").as_bool().value_or(false))
      down.emplace_back(&workload, port->name());
  if (down.empty()) return;
  auto plugged = nodes_by_iface_id(context);
  const std::vector<const NodeSpec*> at_work = chassis_at_work(context);
  for (const auto& [workload, port] : down) {
    // A missing interface or a stopped ovn-controller is a change of the plan. Two interfaces take the port
    // from each other in turn, which the check `iface-ids` reports.
    if (plugged[port] != std::vector{workload->node} ||
        std::ranges::find(at_work, workload->node, &NodeSpec::name) == at_work.end() ||
        std::ranges::any_of(troubles, [&](const Finding& one) { return explains_down_port(one, *workload); }))
      continue;
    troubles.push_back(
        {resources::workload_id(workload->name), workload->node,
         "port " + port + " is down: its interface exists, but ovn-controller has not bound it",
         "check `requested-chassis` and `iface-id-ver` in the port's options, then run `kiln logs " +
             workload->node + " ovn-controller`",
         Passing::soon, workload->places.at(workload->iface_id.empty() ? "port" : "iface-id")});
  }
}

}  // namespace kiln::health
