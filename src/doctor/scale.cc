#include "doctor/checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/text.h"
#include "model/silence.h"
#include "resources/bgp/bgp.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/relay/relay.h"
#include "resources/relay/remotes.h"

namespace kiln::doctor {
namespace {

// Rules of thumb; docs/guides/hosts.md lists them.
constexpr std::size_t kLargeFleet = 100;
constexpr std::size_t kVeryLargeFleet = 500;
constexpr std::size_t kChassisPerRelay = 100;
constexpr int kLargeFleetProbeMs = 60000;
constexpr int kVeryLargeFleetProbeMs = 180000;
constexpr int kLargeFleetElectionMs = 16000;

/// Unmanaged chassis load the database too.
std::size_t fleet_size(const Patient& patient) {
  const auto* registered = patient.facts().seen<RowsSeen>(kCluster, resources::chassis_look());
  return std::max(patient.context.nodes_with("chassis").size(),
                  registered == nullptr ? 0 : registered->rows().size());
}

std::vector<std::string> scale_advice(const Patient& patient, std::size_t chassis) {
  const Desired& desired = patient.desired();
  std::vector<std::string> advice;
  const std::size_t relays = resources::relay_nodes(patient.context).size();
  const std::size_t enough = std::max<std::size_t>(2, (chassis + kChassisPerRelay - 1) / kChassisPerRelay);
  if (relays < enough)
    advice.push_back(fmt::format("add `relay` to the `services` of {}, so that {} relays serve the chassis",
                                 count_of(enough - relays, "more node", "more nodes"), enough));
  const int probe = chassis >= kVeryLargeFleet ? kVeryLargeFleetProbeMs : kLargeFleetProbeMs;
  if (desired.central.inactivity_probe_ms < probe)
    advice.push_back(fmt::format(
        "set `inactivity-probe-ms = {}` in [central], so that busy daemons keep their connections", probe));
  if (desired.central.election_timer_ms < kLargeFleetElectionMs)
    advice.push_back(
        fmt::format("set `election-timer-ms = {}` in [central], so that a busy leader is not replaced",
                    kLargeFleetElectionMs));
  if (desired.central.northd_threads == 1)
    advice.emplace_back(
        "set `northd-threads = 4` in [central] if the central nodes have spare cores, to compute logical "
        "flows "
        "in parallel");
  if (std::ranges::none_of(patient.context.nodes_with("chassis"), [](const NodeSpec* node) {
        return node->controller_options.contains("ovn-monitor-all");
      }))
    advice.emplace_back(
        "set `ovn-monitor-all` in the `controller-options` of the chassis: \"true\" saves processor time on "
        "the southbound servers, and costs memory on each chassis");
  if (!desired.rollout.places.self.known())
    advice.emplace_back(
        "add [rollout] with `canary` and `batch`, so that a risky change does not reach all "
        "chassis at once");
  return advice;
}

}  // namespace

std::vector<Probe> doctor_relay_probes(const resources::Context& context) {
  std::vector<const NodeSpec*> serving = resources::relay_nodes(context);
  std::erase_if(serving, [&](const NodeSpec* relay) {
    return !resources::is_serving(resources::relay_state(context.facts, relay->name, relay->address));
  });
  std::vector<Probe> probes;
  if (serving.empty()) return probes;
  for (const NodeSpec* chassis : context.nodes_with("chassis")) {
    if (context.facts.unknown(chassis->name, HostLook{})) continue;
    const std::string remotes = resources::chassis_remotes(context, *chassis).text;
    for (const NodeSpec* relay : serving)
      if (relay != chassis && remotes.contains(resources::ssl_address(relay->address, kRelayPort)))
        probes.push_back({chassis->name, PortsLook{relay->address, {kRelayPort}}});
  }
  return probes;
}

void judge_relays(const Patient& patient, Examination& found) {
  const auto& relays = resources::relay_nodes(patient.context);
  for (const NodeSpec* relay : relays) {
    if (note_unknown(patient, relay->name, RelayLook{relay->address}, found)) continue;
    const std::string problem = resources::relay_problem(
        resources::relay_state(patient.facts(), relay->name, relay->address), uses_rbac(patient.context));
    if (!problem.empty())
      found.fail(relay->name, "the relay " + problem,
                 "run `kiln apply` to restart it; `journalctl -u kiln-relay` on the host shows the cause");
  }
  std::map<std::pair<std::string, std::string>, std::vector<HostName>> blocked;  // by address and cause
  for (const Probe& probe : doctor_relay_probes(patient.context))
    if (patient.sends_packets && !note_unknown(patient, probe.host, probe.look, found))
      if (const auto* closed = patient.facts().seen<TextSeen>(probe.host, probe.look);
          closed != nullptr && !closed->text.empty())
        blocked[{std::get<PortsLook>(probe.look).address, closed->text}].push_back(probe.host);
  for (const NodeSpec* relay : relays)
    for (const auto& [target, hosts] : blocked)
      if (target.first == relay->address)
        found.warn(
            relay->name,
            fmt::format("{} cannot connect to {} {}", hosts_in_short(hosts), target.first, target.second),
            "open this port: a firewall in the network or on the node blocks it");
  found.passed = count_of(relays.size(), "relay serves", "relays serve") +
                 " the southbound database, and every chassis reaches its relays";
}

bool has_large_fleet(const Patient& patient) {
  return !patient.desired().has_external_databases() && fleet_size(patient) >= kLargeFleet;
}

void judge_scale(const Patient& patient, Examination& found) {
  const std::size_t chassis = fleet_size(patient);
  found.notes = scale_advice(patient, chassis);
  found.passed =
      found.notes.empty()
          ? fmt::format("the settings suit {} chassis", chassis)
          : fmt::format("{} for {} chassis",
                        count_of(found.notes.size(), "recommendation", "recommendations"), chassis);
}

}  // namespace kiln::doctor
