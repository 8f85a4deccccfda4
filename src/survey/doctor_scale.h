#pragma once

#include <vector>

#include "survey/doctor_parts.h"

/// The checks `relays` and `scale` of `kiln doctor`.

namespace kiln::survey {

/// Connections from each chassis to those of its relays that serve the database.
std::vector<Probe> doctor_relay_probes(const resources::Context& context);

/// `relays` if the deployment has relays, and `scale` if it is large. The advice of `scale` is in notes, so
/// it does not change the exit code.
std::vector<Examination> examine_scale(const Patient& patient);

}  // namespace kiln::survey
