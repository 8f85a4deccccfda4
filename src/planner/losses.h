#pragma once

#include <map>
#include <string>
#include <vector>

#include "health/networks.h"
#include "model/loss.h"
#include "model/plan.h"
#include "resources/context.h"

/// Compares the live deployment with the one that a plan leads to (network/losses/).

namespace kiln::planner {

/// The changes that move an active gateway to a node.
using GatewayMoves = std::map<ResourceId, HostName>;

struct PlanLosses {
  std::vector<Loss> losses;
  std::vector<Impact> impacts;
  std::vector<std::string> warnings;
  HeldChanges harmful;  ///< the changes of the plan that are wrong under any setting
  GatewayMoves moves;
};

/// Without the southbound database, a node's interfaces and the column `up` stand in for the bindings.
PlanLosses losses_of(const Plan& plan, const resources::Context& context, const health::PlannedRows& rows);
/// Holds each change of a row, for a harm that kiln cannot pin on single changes.
HeldChanges all_row_changes(const Plan& plan, const std::string& why);
/// The losses of rebooting these nodes one at a time.
std::vector<Loss> losses_of_reboots(const std::vector<HostName>& nodes, const resources::Context& context);

/// True if the plan stops a chassis or changes a port, so that health::binding_probes() are worth making.
bool needs_bindings(const Plan& plan, const Desired& desired);

/// Lets each such change wait for the steps that set up its node.
void order_gateway_moves(Plan& plan, const GatewayMoves& moves);

}  // namespace kiln::planner
