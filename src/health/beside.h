#pragma once

#include <vector>

#include "model/finding.h"
#include "resources/context.h"

namespace kiln::health {

/// What beside() looks at.
std::vector<Probe> probes_of_beside(const Desired& desired, const resources::Placement& placement);

/// What others have beside kiln's, and what they have set on kiln's own rows without a key of the file for
/// it: kiln leaves it alone, and says that it is there. Sorted by kind and text.
std::vector<Beside> beside(const resources::Context& context);

}  // namespace kiln::health
