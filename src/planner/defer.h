#pragma once

#include <vector>

#include "base/seams.h"
#include "model/fact.h"
#include "model/plan.h"
#include "planner/changes.h"
#include "planner/graph.h"
#include "planner/row_runs.h"

namespace kiln::planner {

/// Puts a change off, and says why.
void defer(Change& change, Hindrance hindrance);

/// Asks each changed resource for its steps, what is needed first. A change becomes `defer` if the resource
/// says that it cannot be planned, or if one that it needs is deferred: "waits for X: why"; of two that need
/// each other both are, or none. A resource without changes hands nothing on: it is as wanted, so whatever
/// needs it may go on.
StepsOfResources ask_for_steps(ResourceGraph& graph, const Facts& facts, Random& random, Changes& changes);

}  // namespace kiln::planner
