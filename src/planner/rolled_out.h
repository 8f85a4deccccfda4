#pragma once

#include <string>

#include "model/plan.h"
#include "model/spec.h"

/// Tells a repair from a rollout. Values that all chassis once had need no canary.

namespace kiln::resources {
struct Context;
}

namespace kiln::planner {

/// A key of NB_Global: the rolled_out_record() of the last run that completed a rollout. It is not part of
/// any plan.
inline constexpr const char* kRolledOutKey = "kiln-rolled-out";

/// "2 DIGEST NODE=DIGEST…", or "" if the configuration has no nodes.
std::string rolled_out_record(const Desired& desired);

/// True if the plan brings the settings to every node, except to unreachable canaries.
bool completes_rollout(const Plan& plan, const Desired& desired);

/// True if the deployment's records show that this change of a chassis only restores applied values.
bool restores_applied_values(const Change& change, const Plan& plan, const resources::Context& context);

}  // namespace kiln::planner
