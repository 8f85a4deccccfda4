#pragma once

#include <string>

#include "model/database.h"
#include "planner/recover.h"
#include "render/style.h"

namespace kiln::render {

/// Whose rows are kept, what may be lost, and the steps.
std::string recovery_text(const planner::Recovery& recovery, Database database, const Style& style);

}  // namespace kiln::render
