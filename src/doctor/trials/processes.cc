#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>

#include "doctor/trials/trials.h"
#include "model/service.h"
#include "resources/services.h"

// Causes that the state of a unit or a closed port does not show. They extend the checks `units` and `ports`.

namespace kiln::doctor {

std::vector<Examination> try_processes(const TrialInput& input) {
  const Patient& patient = input.patient;
  std::vector<Probe> probes;
  for (const auto& [name, node] : patient.desired().nodes) {
    TrialLook look{"processes"};
    for (const DaemonKind* daemon : resources::daemons_on(patient.desired(), patient.placement(), name))
      if (patient.facts().seen(name, UnitLook{daemon->unit}) &&
          !(node.drained() && daemon->stops_in_maintenance))
        look.arguments.push_back(daemon->unit);
    if (!look.arguments.empty() && !patient.foreign.contains(name)) probes.push_back({name, look});
  }
  Examination found{"units", {}, {}};
  const Facts facts = input.observe(probes);
  for (const Probe& probe : probes)
    for (const std::string& line : answer_lines(facts, probe, found).value_or(std::vector<std::string>()))
      if (const std::size_t tab = line.find('\t'); tab != std::string::npos)
        found.fail(probe.host, line.substr(tab + 1), line.substr(0, tab));
  return probes.empty() ? std::vector<Examination>() : std::vector{found};
}

std::vector<Examination> try_port_filters(const TrialInput& input) {
  constexpr std::size_t kMostSearches = 16;
  constexpr std::size_t kMostPaths = 3;  // each may wait for pings
  const Patient& patient = input.patient;
  if (!input.has_findings("ports") && !input.has_findings("relays")) return {};
  std::map<std::string, HostName> by_address;
  for (const auto& [name, node] : patient.desired().nodes) by_address[node.address] = name;
  std::map<HostName, std::set<std::string>> patterns;
  std::map<HostName, std::set<std::string>> peers;
  for (const auto& [probe, fact] : patient.facts().all()) {
    const auto* look = std::get_if<PortsLook>(&probe.look);
    const auto* closed = look == nullptr ? nullptr : patient.facts().seen<TextSeen>(probe.host, probe.look);
    if (closed == nullptr || closed->text.empty() || !by_address.contains(look->address) ||
        patterns.size() >= kMostSearches)
      continue;
    const std::string ports = fmt::format("{}", fmt::join(look->ports, "|"));
    patterns[probe.host].insert({ports, look->address});
    patterns[by_address[look->address]].insert({ports, patient.context.node(probe.host).address});
    peers[probe.host].insert(look->address);
    peers[by_address[look->address]].insert(patient.context.node(probe.host).address);
  }
  Examination found{"ports", {}, {}};
  for (const auto& [host, words] : patterns) {
    std::vector<std::string> places{fmt::format("filter={}", fmt::join(words, "|"))};
    for (const std::string& peer : peers[host])
      if (places.size() <= kMostPaths)
        places.push_back("path=" + peer + ',' + patient.context.node(host).address);
    if (const std::string causes = input.possible_causes({{host, obstacles_look(places)}}); !causes.empty())
      found.warn(host, "database connections from or to this node fail" + causes,
                 "check the firewalls in the network");
  }
  return {found};
}

}  // namespace kiln::doctor
