#pragma once

#include "base/seams.h"
#include "resources/context.h"
#include "survey/status.h"

namespace kiln::survey {

/// The managed routers, virtual addresses and ports that are down, as the databases have them.
NetworkStatus networks_of(const resources::Context& context, TimePoint now);

}  // namespace kiln::survey
