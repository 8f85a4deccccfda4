#pragma once

#include "model/plan.h"
#include "resources/context.h"

namespace kiln::planner {

/// The changes that take something from a protected object which has left the configuration: they delete a
/// row that it needs, or remove its name or address from a row. The rows do not record which shorthand made
/// them, so this follows their references, names and addresses.
HeldChanges held_for_protection(const Plan& plan, const resources::Context& context);

}  // namespace kiln::planner
