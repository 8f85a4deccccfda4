#pragma once

#include "engine/engine.h"
#include "model/run_input.h"
#include "planner/recheck.h"

namespace kiln::engine {

/// Looks again at what a plan rests on, and at nothing else.
planner::Recheck recheck(const Plan& plan, const RunInput& desired, Seams& seams, const Limits& limits);

/// Inspects the plan's resources for planner::migrated().
Plan migrated(const Plan& plan, const RunInput& desired, Seams& seams, const Limits& limits);

}  // namespace kiln::engine
