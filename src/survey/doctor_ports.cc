#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "model/silence.h"
#include "resources/bgp/bgp.h"
#include "resources/central/rbac.h"
#include "resources/host/certificate.h"
#include "resources/provider/provider.h"
#include "resources/relay/relay.h"
#include "survey/doctor_parts.h"
#include "survey/doctor_scale.h"

// Check `ports` of `kiln doctor`: TCP ports of the databases, as those reach them who will need them. Who is
// connected to one member does not show that the way to another is closed until that one is the only one.

namespace kiln::survey {
namespace {

/// What the node needs to connect to: every chassis reads the southbound, ovn-northd both databases, and
/// members talk to members.
std::optional<PortsLook> needed_by(const resources::Placement& placement, const NodeSpec& node,
                                   const NodeSpec& central) {
  const bool is_central = placement.has(node.name, "central");
  if (node.name == central.name || (!is_central && !placement.has(node.name, "chassis"))) return std::nullopt;
  PortsLook look{central.address, {client_port(Database::southbound)}};
  if (is_central)
    look.ports = {client_port(Database::northbound), client_port(Database::southbound),
                  raft_port(Database::northbound), raft_port(Database::southbound)};
  return look;
}

/// Of one whose servers do not run each port is closed, which other checks tell.
bool serves(const Facts& facts, const HostName& central) {
  return std::ranges::all_of(
      kClustered, [&](Database database) { return facts.seen<RaftSeen>(central, RaftLook{database}); });
}

/// The ways around the role, from the first node that has no business there.
std::vector<Probe> around_the_role(const Desired& desired, const resources::Placement& placement) {
  std::vector<Probe> probes;
  for (const auto& [name, node] : desired.nodes) {
    if (!desired.central.rbac || !placement.has(name, "chassis") || placement.has(name, "central") ||
        placement.has(name, kRelayService) || resources::runs_provider(desired, placement, name) ||
        node.client || !resources::clients_on(desired, name).empty())
      continue;
    for (const HostName& central : placement.centrals)
      probes.push_back({name, PortsLook{desired.nodes.at(central).address,
                                        {raft_port(Database::southbound), resources::kUnrestrictedPort}}});
    break;
  }
  return probes;
}

void judge_role(const Patient& patient, Examination& found) {
  if (!uses_rbac(patient.context)) return;
  for (const Probe& probe : around_the_role(patient.desired(), patient.placement())) {
    const auto* closed = patient.facts().seen<TextSeen>(probe.host, probe.look);
    const auto& look = std::get<PortsLook>(probe.look);
    for (const int port : look.ports)
      if (closed && !closed->text.contains(std::to_string(port)))
        found.warn(probe.host,
                   fmt::format("its chassis can bypass RBAC by connecting to {} port {}", look.address, port),
                   "set `manage` in [firewall], or add your own firewall rule");
  }
  const auto is_chassis = [&](const HostName& central) {
    return patient.placement().has(central, "chassis");
  };
  if (std::ranges::any_of(patient.placement().centrals, is_chassis))
    found.passed += "; RBAC does not restrict a chassis on a central node";
}

}  // namespace

void judge_ports(const Patient& patient, Examination& found) {
  std::map<std::pair<HostName, std::string>, std::vector<HostName>>
      kept_out;  // by central and what is closed
  for (const HostName& central : patient.placement().centrals) {
    for (const Database database : kClustered) note_unknown(patient, central, RaftLook{database}, found);
    if (!serves(patient.facts(), central)) continue;
    for (const NodeSpec* node : patient.desired().nodes_in_file_order())
      if (const auto look = needed_by(patient.placement(), *node, patient.context.node(central));
          look && !note_unknown(patient, node->name, *look, found))
        if (const auto* closed = patient.facts().seen<TextSeen>(node->name, *look);
            closed && !closed->text.empty())
          kept_out[{central, closed->text}].push_back(node->name);
  }
  for (const auto& [what, hosts] : kept_out)
    found.warn(what.first,
               fmt::format("{} cannot connect to {} {}", hosts_in_short(hosts),
                           patient.context.node(what.first).address, what.second),
               "open these ports: a firewall in the network or on the node blocks them");
  found.passed = "the central nodes reach each other, and every chassis reaches all of them";
  judge_role(patient, found);
}

std::vector<Probe> doctor_port_probes(const RunInput& desired, const Facts& facts) {
  std::vector<Probe> probes;
  if (desired.has_external_databases()) return probes;
  std::vector<std::string> unplaced;  // `hosts` says who does not answer
  const resources::Placement placement = resources::place(desired, facts, unplaced);
  if (desired.firewall.manage == "none") probes = around_the_role(desired, placement);  // else `plan` tells
  for (const HostName& central : placement.centrals)
    if (serves(facts, central))
      for (const auto& [name, node] : desired.nodes)
        if (const auto look = needed_by(placement, node, desired.nodes.at(central));
            look && !facts.unknown(name, HostLook{}))
          probes.push_back({name, *look});
  for (Probe& probe : doctor_relay_probes({desired, placement, facts})) probes.push_back(std::move(probe));
  return probes;
}

}  // namespace kiln::survey
