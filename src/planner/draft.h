#pragma once

#include <string>
#include <vector>

#include "model/plan.h"

/// Steps that follow from a command and from no difference: those of recover, reboot, restore and --purge.

namespace kiln::planner {

/// It does nothing yet.
Step draft_step(std::string id, HostName host, std::string title, std::string why, Risk risk = Risk::none);

/// The step waits for those with these ids, too.
void wait_for(Step& step, const std::vector<std::string>& ids, const std::string& reason);

/// The plan has all its steps: it gets its id.
void finish_draft(Plan& plan, std::string cluster);

}  // namespace kiln::planner
