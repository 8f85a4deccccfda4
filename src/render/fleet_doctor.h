#pragma once

#include <string>

#include "doctor/doctor.h"
#include "render/style.h"

namespace kiln::render {

/// The checks of a large fleet on one screen, without the verdict: the findings, worst first, then the names
/// of the checks that passed.
std::string fleet_doctor_text(const doctor::Checkup& checkup, const Style& style);

}  // namespace kiln::render
