#pragma once

#include <vector>

#include "model/look.h"
#include "model/run_input.h"

namespace kiln::health {

/// The probes of all resources, of the host checks and of the diagnosis. Sorted, and each only once.
std::vector<Probe> all_probes(const RunInput& desired);

}  // namespace kiln::health
