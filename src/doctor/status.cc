#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "doctor/checks.h"
#include "doctor/doctor.h"
#include "doctor/trials/trials.h"
#include "resources/ids.h"
#include "survey/status.h"

// The findings of doctor that `kiln status` reports.

namespace kiln::doctor {
namespace {

/// In the status, every finding of a check is about a resource.
Finding with_resource(Finding finding, const Desired& desired) {
  if (!finding.resource.kind.empty()) {
    if (finding.severity == Health::unknown) finding.severity = Health::warn;
    return finding;
  }
  const bool is_node = desired.nodes.contains(finding.subject);
  finding.resource = resources::deployment_id(desired.cluster.name);
  finding.host = is_node ? finding.subject : kCluster;
  return finding;
}

std::vector<Finding> find_without_packets(const resources::Context& context, engine::Seams& seams,
                                          const engine::Limits& limits) {
  Checkup checkup = run_checks({context, seams.clock.now(), false});
  if (checkup.checks.size() > 1) run_trials(context.input, context.facts, false, seams, limits, checkup);
  std::vector<Finding> findings;
  for (Examination& check : checkup.checks)
    for (Finding& finding : check.findings)
      findings.push_back(with_resource(std::move(finding), context.desired));
  return findings;
}

}  // namespace

survey::Status read_status(const RunInput& desired, engine::Seams& seams, const engine::Limits& limits) {
  const survey::Checks checks{doctor_probes, find_without_packets};
  return survey::read_status(desired, seams, limits, &checks);
}

}  // namespace kiln::doctor
