#pragma once

#include <vector>

#include "health/live_vips.h"
#include "model/finding.h"
#include "resources/context.h"

/// Guests and services that do not work although the network does. Their owners start and stop them, so these
/// are warnings of `kiln status` and `kiln doctor`, and never delay or fail an apply.

namespace kiln::health {

/// VIPs without a live backend, and backends that get connections although they are down or may be.
std::vector<Finding> vip_warnings(const std::vector<LiveVip>& vips);

/// One for each stopped guest.
std::vector<Finding> guest_warnings(const resources::Context& context);

}  // namespace kiln::health
