#pragma once

#include <string>

#include "doctor/doctor.h"
#include "render/style.h"

namespace kiln::render {

/// What is not well first, worst first, each with what was seen and what would mend it; what a host that does
/// not answer leaves open is said once. Then one line for each check that passed, with the hosts that it has
/// not seen, and the numbers. `summary` fits all that on one screen (fleet_doctor.h).
std::string doctor_text(const doctor::Checkup& checkup, const Style& style, bool summary = false);

}  // namespace kiln::render
