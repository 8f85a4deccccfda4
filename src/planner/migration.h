#pragma once

#include <vector>

#include "model/plan.h"

namespace kiln::planner {

/// Updates a step that another version of kiln saved. `current` are the steps that this version plans for the
/// same resources.
///
/// Only the known differences between releases are updated (docs/concepts/planning.md). Any other difference
/// stays, so that recheck() refuses it. Taking `current` as a whole would run actions that nobody has
/// reviewed.
void migrate_step(Step& step, const std::vector<Step>& current, const std::vector<Change>& changes);

}  // namespace kiln::planner
