#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "doctor/checks.h"
#include "model/silence.h"
#include "resources/bgp/bgp.h"
#include "resources/central/rbac.h"
#include "resources/host/certificate.h"
#include "resources/provider/provider.h"
#include "resources/relay/relay.h"
#include "resources/services.h"

// Check `ports` of `kiln doctor`: TCP ports of the databases, as those reach them who will need them. Who is
// connected to one member does not show that the way to another is closed until that one is the only one.

namespace kiln::doctor {
namespace {

/// The ports of the central node that the daemons of `node` connect to.
std::optional<PortsLook> needed_by(const resources::Context& context, const NodeSpec& node,
                                   const NodeSpec& central) {
  std::set<int> ports;
  for (const DaemonKind* daemon : resources::daemons_on(context.desired, context.placement, node.name))
    for (const Database database : daemon->client_of)
      for (const PortKind& port : find_daemon(short_name(database))->ports)
        if (std::ranges::count(service_kind(daemon->service).access, port.access) > 0)
          ports.insert(port.fixed);
  const auto* listeners = context.facts.seen<ListenersSeen>(central.name, ListenersLook{});
  if (listeners == nullptr ||
      std::ranges::count(listeners->sockets, kUnrestrictedPort, &ListenerSeen::port) == 0)
    ports.erase(kUnrestrictedPort);  // it is open only with RBAC
  if (node.name == central.name || ports.empty()) return std::nullopt;
  return PortsLook{central.address, {ports.begin(), ports.end()}};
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
      if (const auto look = needed_by(patient.context, *node, patient.context.node(central));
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
  const resources::Context context(desired, placement, facts);
  if (desired.firewall.manage == "none") probes = around_the_role(desired, placement);  // else `plan` tells
  for (const HostName& central : placement.centrals)
    if (serves(facts, central))
      for (const auto& [name, node] : desired.nodes)
        if (const auto look = needed_by(context, node, desired.nodes.at(central));
            look && !facts.unknown(name, HostLook{}))
          probes.push_back({name, *look});
  for (Probe& probe : doctor_relay_probes(context)) probes.push_back(std::move(probe));
  return probes;
}

}  // namespace kiln::doctor
