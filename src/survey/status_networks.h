#pragma once

#include "model/look.h"
#include "model/spec.h"
#include "resources/context.h"
#include "survey/status.h"

#include <vector>

namespace kiln::survey {

/// What networks_of() needs to show the health of backends.
std::vector<Probe> backend_health_probes(const Desired& desired);

/// The managed routers, virtual addresses and ports that are down, as the databases have them.
NetworkStatus networks_of(const resources::Context& context);

}  // namespace kiln::survey
