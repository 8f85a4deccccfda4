#pragma once

#include <set>

#include "base/diag.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/run_input.h"

namespace kiln::engine {

/// Removes those Desired::default_settings that the live schema lacks, that another writer has set on the
/// row, or that would close a switch. Returns the rows that a new or converted database may get more defaults
/// for.
std::set<ResourceId> fit_defaults(RunInput& desired, const Facts& facts, Diags& diags);

/// The changes of the plan that only bring the rows or units of an earlier release up to the current
/// defaults, replace another build of kiln, or delete the flows that it left on a drained node.
std::set<ResourceId> outdated_rows(const Plan& plan, const RunInput& desired, const Facts& facts,
                                   Random& random);

}  // namespace kiln::engine
