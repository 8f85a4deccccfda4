#pragma once

#include <vector>

#include "model/finding.h"
#include "model/plan.h"
#include "model/spec.h"
#include "resources/context.h"

namespace kiln::planner {

/// The bound ports and the gateways that the plan interrupts: by draining or removing a chassis, by deleting
/// a port, or by changing its identity. They include unmanaged ones. Without the southbound database, a
/// node's interfaces and the column `up` stand in for the bindings.
std::vector<Impact> impacts_of(const Plan& plan, const resources::Context& context);

/// True if the plan has such a change, so that health::binding_probes() are worth making.
bool may_have_impacts(const Plan& plan, const Desired& desired);

}  // namespace kiln::planner
