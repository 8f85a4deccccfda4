#pragma once

#include <string>
#include <vector>

#include "model/plan.h"

namespace kiln::planner {

/// Updates a step that another version of kiln saved. `current` are the steps that this version plans for the
/// same resources.
///
/// Only the known differences between releases are updated (docs/guides/plans.md). Any other difference
/// stays, so that recheck() refuses it. Taking `current` as a whole would run actions that nobody has
/// reviewed.
void migrate_step(Step& step, const std::vector<Step>& current, const std::vector<Change>& changes);

/// True if `wanted` is the DHCP value `stored` with the quotes or braces that c310742 did not add.
bool only_adds_quotes(const std::string& stored, const std::string& wanted);

/// Appends the writes of DHCP or port options in `current` to the step's transaction.
void add_option_writes(Step& step, const std::vector<Step>& current);

}  // namespace kiln::planner
