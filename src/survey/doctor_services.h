#pragma once

#include <vector>

#include "survey/doctor.h"
#include "survey/doctor_parts.h"

namespace kiln::survey {

/// The checks `guests` and `load-balancers`, each only if the configuration has something for it to judge.
std::vector<Examination> examine_services(const Patient& patient);

}  // namespace kiln::survey
