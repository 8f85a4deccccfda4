#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "config/checks/topology.h"
#include "model/bgp.h"
#include "model/row.h"
#include "model/silence.h"
#include "model/spec.h"

// A switch with a localnet port uses no tunnels, so every node with a workload or a gateway on it must map
// one of its physnets. These are warnings, because a mapping may be unmanaged.

namespace kiln::config {
namespace {

struct BridgedSwitch {
  const RowSpec* localnet = nullptr;  ///< the first one
  std::set<std::string> physnets;
  std::set<std::string> nodes;  ///< those that need a mapping
};
using BridgedSwitches = std::map<std::string, BridgedSwitch>;

void add_gateway_nodes(const Desired& desired, const RowSpec& router_port, std::set<std::string>& nodes) {
  if (const RowSpec* router = desired.find(catalog::logical_router(), router_port.parent))
    nodes.insert(map_entry(*router, "options", "chassis"));
  if (const RowSpec* group = desired.find(catalog::ha_chassis_group(), router_port.text("ha-chassis-group")))
    for (const RowSpec* member : desired.rows_in(*group, catalog::ha_chassis()))
      nodes.insert(member->text("chassis-name"));
}

BridgedSwitches bridged_switches(const Desired& desired, const Topology& topology) {
  BridgedSwitches switches;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) {
    if (port.text("type") != "localnet") continue;
    const std::string& physnet = map_entry(port, "options", "network_name");
    if (physnet.empty() || physnet.starts_with(kBgpPrefix)) continue;
    BridgedSwitch& bridged = switches[port.parent];
    if (bridged.localnet == nullptr) bridged.localnet = &port;
    bridged.physnets.insert(physnet);
  }
  for (const auto& [name, workload] : desired.workloads)
    if (const auto on = switches.find(workload.port.substr(0, workload.port.find('/'))); on != switches.end())
      on->second.nodes.insert(workload.node);
  for (const auto& [router, attachments] : topology.attachments())
    for (const Topology::Attachment& attachment : attachments)
      if (const auto on = switches.find(attachment.switch_port->parent); on != switches.end())
        add_gateway_nodes(desired, *attachment.router_port, on->second.nodes);
  return switches;
}

/// The nodes that need one of the switch's physnets and map none.
std::vector<std::string> nodes_without_mapping(const Desired& desired, const BridgedSwitch& bridged) {
  std::vector<std::string> lacking;
  for (const std::string& name : bridged.nodes) {
    const auto node = desired.nodes.find(name);
    const auto maps_one = [&](const auto& bridge) {
      return bridged.physnets.contains(bridge.second.physnet);
    };
    if (node != desired.nodes.end() && node->second.stays() &&
        std::ranges::none_of(node->second.bridges, maps_one))
      lacking.push_back(name);
  }
  return lacking;
}

bool has_any_bridge(const Desired& desired) {
  for (const auto& [name, node] : desired.nodes)
    for (const auto& [bridge_name, bridge] : node.bridges)
      if (!bridge.of_bgp) return true;
  return false;
}

}  // namespace

void check_physnets(const Desired& desired, const Topology& topology, Diags& diags) {
  if (desired.mode() != Mode::hosts) return;
  for (const auto& [name, bridged] : bridged_switches(desired, topology)) {
    const std::vector<std::string> lacking = nodes_without_mapping(desired, bridged);
    if (lacking.empty() && has_any_bridge(desired)) continue;
    const RowSpec& port = *bridged.localnet;
    const std::string& physnet = map_entry(port, "options", "network_name");
    Diag& diag = diags.warning(
        "physnet-without-bridge", port.places.at("options.network_name"),
        lacking.empty()
            ? fmt::format(
                  "no node has a bridge for physical network `{}`; unless it is mapped by hand, port `{}` "
                  "drops every packet",
                  physnet, port.key())
            : fmt::format(
                  "physical network `{}` has no bridge on {}; unless it is mapped by hand, the gateways "
                  "and workloads of switch `{}` cannot reach it from there",
                  physnet, hosts_in_short(lacking), name));
    diag.notes.push_back({.text = "`kiln test` assumes that the mapping exists", .span = {}});
    diag.help = fmt::format("set physnet = \"{}\" on a bridge, for example in [defaults.node.bridges.br-ex]",
                            physnet);
  }
}

}  // namespace kiln::config
