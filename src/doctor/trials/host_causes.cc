#include <cstddef>
#include <optional>
#include <set>

#include "base/visible_text.h"
#include "doctor/checks.h"
#include "doctor/doctor.h"
#include "doctor/trials/trials.h"
#include "model/id.h"
#include "model/look.h"
#include "model/service.h"
#include "model/spec.h"
#include "resources/services.h"

// Drop-ins and changed files are normal, so they are listed only for a node that fails.

namespace kiln::doctor {
namespace {

bool is_unreachable(const Patient& patient, const HostName& node) {
  return patient.facts().unknown(node, HostLook{}).has_value();
}

/// Another node looks for what is on the way to an unreachable one.
std::optional<Probe> path_probe(const Patient& patient, const NodeSpec& node) {
  for (const NodeSpec* witness : patient.desired().nodes_in_file_order())
    if (!is_unreachable(patient, witness->name) && !patient.foreign.contains(witness->name))
      return Probe{.host = witness->name,
                   .look = obstacles_look({"path=" + node.address + ',' + witness->address})};
  return std::nullopt;
}

std::optional<Probe> daemons_probe(const Patient& patient, const NodeSpec& node) {
  TrialLook look{.name = "host_causes"};
  for (const DaemonKind* daemon : resources::daemons_on(patient.desired(), patient.placement(), node.name))
    look.arguments.push_back(daemon->unit);
  if (look.arguments.empty()) return std::nullopt;
  return Probe{.host = node.name, .look = look};
}

}  // namespace

void add_host_causes(const TrialInput& input, Checkup& checkup) {
  constexpr std::size_t kMostNodes = 8;  // each takes a round trip, and may wait for pings
  const Patient& patient = input.patient;
  std::set<HostName> explained;
  for (Examination& check : checkup.checks)
    for (Finding& finding : check.findings) {
      const auto node = patient.desired().nodes.find(finding.subject);
      if (node == patient.desired().nodes.end() || patient.foreign.contains(node->first)) continue;
      const bool is_silent = is_unreachable(patient, node->first);
      if (finding.severity != (is_silent ? Health::unknown : Health::fail) ||
          explained.size() == kMostNodes || !explained.insert(node->first).second)
        continue;
      const std::size_t length = finding.evidence.size();
      if (const auto probe =
              is_silent ? path_probe(patient, node->second) : daemons_probe(patient, node->second))
        finding.evidence += visible_text(input.possible_causes({*probe}));
      if (finding.evidence.size() > length)
        finding.fix += "; undo a possible cause, unless it is older than the failure";
    }
}

}  // namespace kiln::doctor
