#pragma once

#include <string>
#include <vector>

#include "health/networks.h"
#include "model/loss.h"
#include "model/plan.h"
#include "planner/gateways/protection.h"
#include "resources/context.h"

/// Compares the live deployment with the one that a plan leads to (network/losses/).

namespace kiln::planner {

struct PlanLosses {
  std::vector<Loss> losses;
  std::vector<Impact> impacts;
  std::vector<std::string> warnings;
  HeldChanges harmful;  ///< the changes of the plan that are wrong under any setting
  std::vector<PlannedMove> moves;
  bool has_new_gateway_chassis = false;  ///< a gateway moves, or gets its first standby
};

/// Without the southbound database, a node's interfaces and the column `up` stand in for the bindings.
PlanLosses losses_of(const Plan& plan, const resources::Context& context, const health::PlannedRows& rows);
/// Holds each change of a row, for a harm that kiln cannot pin on single changes.
HeldChanges all_row_changes(const Plan& plan, const std::string& why);
/// The losses of rebooting these nodes one at a time.
std::vector<Loss> losses_of_reboots(const std::vector<HostName>& nodes, const resources::Context& context);

/// True if the plan changes a chassis or a port, so that health::binding_probes() are worth making.
bool needs_bindings(const Plan& plan, const Desired& desired);

/// The probes of the gateways that the plan changes or moves. With their facts, losses_of() also knows which
/// of them work.
std::vector<Probe> gateway_probes_of(const Plan& plan, const resources::Context& context,
                                     const health::PlannedRows& rows, const PlanLosses& found);

}  // namespace kiln::planner
