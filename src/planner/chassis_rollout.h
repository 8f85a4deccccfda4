#pragma once

#include <map>

#include "model/plan.h"
#include "model/reason.h"

/// Risky changes to several chassis go through [rollout]: canaries first, then batches, with a failure
/// budget.
///
/// A change is risky if it updates or removes a part of a running chassis and may interrupt traffic. Without
/// [rollout] in the configuration, only changes of relays are rolled out in this way.

namespace kiln::resources {
struct Context;
}

namespace kiln::planner {

/// True for the kinds that the traffic of a whole chassis depends on.
bool is_chassis_part(const ResourceId& id);

/// The risky changes of the plan that must be deferred, because a canary is unhealthy or too many chassis are
/// unavailable. A change that restores applied values is never deferred.
std::map<ResourceId, Hindrance> held_for_rollout(const Plan& plan, const resources::Context& context);

/// Puts the steps of the risky changes in order, and ends those of each chassis with a health check. It never
/// reverses an order that the steps already have.
void order_rollout(Plan& plan, const resources::Context& context);

}  // namespace kiln::planner
