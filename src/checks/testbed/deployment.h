#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/error.h"
#include "checks/paths/network.h"
#include "checks/run.h"
#include "engine/checking/live_rows.h"
#include "engine/engine.h"
#include "model/event.h"
#include "model/run_input.h"
#include "sandbox/installation.h"

namespace kiln::checks {

/// The OVN of `release` if it is installed or fetched, otherwise any other.
Result<sandbox::Installation> closest_installation(const std::string& release,
                                                   const sandbox::Environment& environment);

/// The checks that have passed on a copy of the planned rows. If the deployment has just those rows after the
/// change, they need not run again.
struct PassedChecks {
  std::shared_ptr<const Network> network;
  std::string version;                         ///< of OVN
  std::map<std::string, CheckResult> results;  ///< by the digest of the check
};

/// Runs the checks that are not pings on a deployment, for `kiln apply` and `kiln verify`, and adds them to
/// the reports of the pings. A check between workloads uses real sockets on the hosts. Any other runs on a
/// sandbox copy of the live northbound, and its title says so. The copy also names the rule behind a failure
/// on the hosts. Like a ping, a pair is left out if one of its workloads is on a drained node or outside the
/// run's scope.
void check_deployment(const RunInput& desired, const engine::Unavailable& unavailable, engine::Seams& seams,
                      const engine::Limits& limits, const sandbox::Environment& environment,
                      PassedChecks passed, std::vector<StepReport>& reports);

/// Runs the checks at these positions on a sandbox copy of the rows, and returns one report for each.
Result<std::vector<StepReport>> check_copy(const Desired& desired, const std::vector<std::size_t>& positions,
                                           const engine::LiveRows& rows,
                                           const sandbox::Environment& environment, PassedChecks& passed);

}  // namespace kiln::checks
