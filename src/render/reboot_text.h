#pragma once

#include <string>

#include "planner/reboot.h"
#include "render/style.h"

namespace kiln::render {

/// In which order the nodes go, and the steps.
std::string reboot_text(const planner::RollingReboot& reboot, const Style& style);

}  // namespace kiln::render
