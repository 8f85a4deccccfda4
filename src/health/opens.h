#pragma once

#include <vector>

#include "model/finding.h"
#include "resources/context.h"

namespace kiln::health {

/// What openings() looks at.
std::vector<Probe> probes_of_openings(const Desired& desired, const resources::Placement& placement);

/// Whatever opens a database, or a switch of kiln's, to the network, and the file has not: rows of
/// Connection, Manager and Controller, arguments of the servers, what they were told while they run, and
/// sockets that nothing of these explains. What only listens on the host itself opens nothing to the network.
std::vector<Finding> openings(const resources::Context& context);

}  // namespace kiln::health
