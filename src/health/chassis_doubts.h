#pragma once

#include <string>
#include <vector>

#include "base/seams.h"
#include "model/look.h"
#include "resources/context.h"

/// OVN does not notice that a host has died: its ports stay up, and its last health checks stay valid.

namespace kiln::health {

std::vector<Probe> chassis_doubt_probes();

/// Why the southbound rows that a chassis wrote may be out of date, such as "n2 is unreachable", or "". A
/// chassis that is not a node can be judged only by whether it has processed the latest `nb_cfg`.
std::string doubt_about_chassis(const resources::Context& context, const std::string& chassis, TimePoint now);

/// When ovn-northd wrote the latest `nb_cfg` to the southbound database (ovn-nb(5)).
RowsLook sequence_time_look();

}  // namespace kiln::health
