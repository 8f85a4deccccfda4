#pragma once

#include <vector>

#include "resources/context.h"
#include "survey/doctor.h"
#include "survey/doctor_parts.h"

namespace kiln::survey {

/// The checks `guests`, `load-balancers` and `checks`, each only if there is something for it to judge.
std::vector<Examination> examine_services(const Patient& patient);

/// Warns of each route of a managed router whose next hop is on an overlay switch, where nothing can answer
/// for it.
void judge_next_hops(const resources::Context& context, Examination& found);

/// Adds a note for the routers and ports that users of the provider have disabled, and for unused floating
/// IPs.
void note_disabled_objects(const resources::Context& context, Examination& found);
/// Adds a note for the provider's ports that have a floating IP, but admit no connection through it.
void note_closed_ports(const resources::Context& context, Examination& found);

}  // namespace kiln::survey
