#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "model/id.h"
#include "model/look.h"
#include "model/service.h"
#include "model/spec.h"
#include "resources/services.h"
#include "survey/doctor.h"
#include "survey/doctor_parts.h"
#include "survey/trials/trials.h"

// What may keep daemons from working on a host. A drop-in is normal, so these are listed only for a node that
// fails.

namespace kiln::survey {

std::vector<Examination> try_silent_hosts(const TrialInput& input) {
  constexpr std::size_t kMostHosts = 3;  // each may wait for pings
  const Patient& patient = input.patient;
  std::vector<const NodeSpec*> silent;
  const NodeSpec* witness = nullptr;
  for (const NodeSpec* node : patient.desired().nodes_in_file_order())
    if (patient.facts().unknown(node->name, HostLook{}))
      silent.push_back(node);
    else if (witness == nullptr && !patient.foreign.contains(node->name))
      witness = node;
  if (witness == nullptr || silent.empty()) return {};
  silent.resize(std::min(silent.size(), kMostHosts));
  Examination found{.check = "hosts", .passed = {}, .findings = {}};
  for (const NodeSpec* node : silent)
    if (const std::string causes = input.possible_causes(
            {{.host = witness->name,
              .look = obstacles_look({"path=" + node->address + ',' + witness->address})}});
        !causes.empty())
      found.warn(node->name, "it is unreachable" + causes, "check the network to this node");
  return {found};
}

std::vector<Examination> try_host_causes(const TrialInput& input) {
  constexpr std::size_t kMostNodes = 16;
  const Patient& patient = input.patient;
  std::set<HostName> failing;
  for (const Examination& check : input.earlier.checks)
    for (const Finding& finding : check.findings)
      if (finding.verdict == Health::fail && patient.desired().nodes.contains(finding.subject) &&
          !patient.foreign.contains(finding.subject) && failing.size() < kMostNodes)
        failing.insert(finding.subject);
  std::vector<Probe> probes;
  for (const HostName& node : failing) {
    TrialLook look{.name = "host_causes"};
    for (const DaemonKind* daemon : resources::daemons_on(patient.desired(), patient.placement(), node))
      look.arguments.push_back(daemon->unit);
    if (!look.arguments.empty()) probes.push_back({.host = node, .look = look});
  }
  if (probes.empty()) return {};
  Examination found{.check = "units", .passed = {}, .findings = {}};
  const Facts facts = input.observe(probes);
  for (const Probe& probe : probes)
    for (const std::string& line : answer_lines(facts, probe, found).value_or(std::vector<std::string>()))
      found.warn(probe.host, "a possible cause of this node's failure: " + line,
                 "undo it, unless it is older than the failure; then restart the units that failed");
  return {found};
}

}  // namespace kiln::survey
