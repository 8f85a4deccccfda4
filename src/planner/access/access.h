#pragma once

#include <vector>

#include "model/finding.h"
#include "model/plan.h"
#include "resources/context.h"

namespace kiln::planner {

/// The changes of the plan that may admit more traffic in a logical network, and the changes of rules and
/// address sets that admit less. A change counts as opening unless its values prove that it is not. Deferred
/// changes are left out. The time is linear in the size of the changes.
std::vector<AccessChange> access_changes(const Plan& plan, const resources::Context& context);

}  // namespace kiln::planner
