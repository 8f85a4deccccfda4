#pragma once

#include <map>
#include <string>

#include "model/fact.h"
#include "model/spec.h"

/// The interface of a workload with `attach` belongs to a VM or container, which may stop at any time. That
/// is neither drift nor a health problem.

namespace kiln::resources {

/// True if the workload has `attach`, and its node reports no such interface.
bool lacks_attached_interface(const WorkloadSpec& workload, const Facts& facts);

/// By workload, why its attached interface cannot carry traffic: "interface tap0 does not exist on n2". A
/// workload on a node that was not inspected is not among them.
using StoppedGuests = std::map<std::string, std::string>;
StoppedGuests stopped_guests(const Desired& desired, const Facts& facts);

}  // namespace kiln::resources
