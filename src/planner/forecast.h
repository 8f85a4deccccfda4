#pragma once

#include "model/fact.h"
#include "model/plan.h"
#include "model/run_input.h"

namespace kiln::planner {

/// The most rounds of plan and apply in one run. A round can plan changes that the round before it deferred,
/// such as the rows of a database that was not running, or a conversion that needed new packages.
inline constexpr int kMostRounds = 3;

/// Whether `kiln apply` plans again once the steps of `plan` have succeeded.
bool has_next_round(const Plan& plan, const RunInput& desired, const Facts& facts);

/// Predicts the later rounds of an apply that starts with `plan`, by planning against the facts as they will
/// be once its upgrade steps have succeeded. Pure.
LaterRounds forecast(const Plan& plan, const RunInput& desired, const Facts& facts);

}  // namespace kiln::planner
