#pragma once

#include "model/plan.h"

namespace kiln::planner {

/// Fills Plan::origins and Plan::change_origins. `earlier`: what the files of an earlier commit ask of the
/// same hosts; what they ask too is drift.
void add_origins(Plan& plan, const Plan& earlier);

}  // namespace kiln::planner
