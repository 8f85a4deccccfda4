#pragma once

#include <string>
#include <vector>

#include "planner/fingerprint.h"
#include "planner/planner.h"
#include "resources/context.h"
#include "resources/resources.h"

/// The planner's functions for a test that has no engine to compute the findings and the id.

namespace kiln::planner {

inline Result<Plan> make_plan(const RunInput& desired, const Facts& facts, Random& random) {
  Result<Plan> plan = make_plan_without_id(desired, facts, random);
  if (plan) plan->id = fingerprint(*plan);
  return plan;
}

inline void add_what_is_not_done(Plan& plan, const RunInput& desired, const Facts& facts) {
  std::vector<std::string> problems;  // the plan has them
  const resources::Placement placement = resources::place(desired, facts, problems);
  add_what_is_not_done(plan, desired, facts, findings_of({desired, placement, facts}));
  plan.id = fingerprint(plan);
}

}  // namespace kiln::planner
