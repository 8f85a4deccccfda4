#pragma once

#include <vector>

#include "model/finding.h"
#include "model/plan.h"
#include "model/state.h"
#include "resources/context.h"

/// A running guest holds its MAC address, its IP addresses and its gateway, and its interface holds the name
/// of its port. It does not notice when a plan changes one of them.

namespace kiln::planner {

/// True for an update of a port that may change one of those values.
bool may_change_identity(const Change& change);

/// Lists the bound ports that lose such a value, each with the key that would keep it.
void add_identity_impacts(const Plan& plan, const resources::Context& context, std::vector<Impact>& impacts);

}  // namespace kiln::planner
