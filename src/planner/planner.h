#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "model/fact.h"
#include "model/plan.h"
#include "model/run_input.h"
#include "resources/resources.h"

/// From differences to an ordered plan. Pure: no host is touched, and the same input and random bytes give
/// the same plan.

namespace kiln::resources {
struct Context;
}

namespace kiln::planner {

/// One Change for each resource, sorted by id: none, create, update, remove, or defer with the reason.
std::vector<Change> diff(const resources::Resources& resources, const Facts& facts);

/// Place, make resources, diff, ask each changed resource for its steps, put them in order. Resources that
/// cannot be planned are deferred, and so is whatever needs them; the rest goes on. Changes whose needs form
/// a cycle are deferred too, and so are those in `held`.
/// The caller adds its warnings, and then computes the id (planner/fingerprint.h).
Result<Plan> make_plan_without_id(const RunInput& desired, const Facts& facts, Random& random,
                                  const HeldChanges& held = {});

/// Hosts whose databases are put off: PlanningState::staying for whoever makes the plan's resources again.
std::set<std::string> staying(const Plan& plan);

/// Findings that do not depend on the plan. They can be computed in parallel with it.
struct Findings {
  std::vector<Finding> troubles;
  std::vector<Beside> beside;
  std::vector<std::string> unchecked;  ///< warnings
};
Findings findings_of(const resources::Context& context);
/// Adds the parts of a plan that have no steps: health problems, unmanaged objects, release notes and the
/// forecast of later rounds. Pass the configuration and facts from which the plan was made. The caller
/// computes the id afterwards; of these parts, only the warnings about unchecked state change it.
void add_what_is_not_done(Plan& plan, const RunInput& desired, const Facts& facts, Findings findings);

/// Rows of nb and sb that are written in one transaction at most.
inline constexpr std::size_t kRowsPerTransaction = 500;

/// The pool of steps that may be merged into batches of rows: each has one Transact at kCluster, no gate.
inline constexpr const char* kRowsPool = "rows";

}  // namespace kiln::planner
