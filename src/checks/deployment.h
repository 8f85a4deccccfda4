#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/error.h"
#include "engine/engine.h"
#include "model/event.h"
#include "model/run_input.h"
#include "sandbox/installation.h"

namespace kiln::checks {

/// The OVN of `release` if it is installed or fetched, otherwise any other.
Result<sandbox::Installation> closest_installation(const std::string& release,
                                                   const sandbox::Environment& environment);

/// Runs the checks that are not pings on a deployment, for `kiln apply` and `kiln verify`. A check between
/// workloads uses real sockets on the hosts. Any other runs on a sandbox copy of the live northbound, and its
/// title says so. Like a ping, a pair is left out if one of its workloads is on a drained node or outside
/// the run's scope.
std::vector<StepReport> check_deployment(const RunInput& desired,
                                         const std::map<HostName, std::string>& silent, engine::Seams& seams,
                                         const engine::Limits& limits,
                                         const sandbox::Environment& environment);

}  // namespace kiln::checks
