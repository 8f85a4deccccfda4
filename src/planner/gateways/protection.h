#pragma once

#include <vector>

#include "model/plan.h"
#include "planner/gateways/duties.h"

/// Gateways are protected like a quorum. This is a pass over the finished plan of any command, so no resource
/// knows about it:
///
/// - The nodes of one router change one at a time, the active one last.
/// - A node that works is interrupted only while another one is seen to work, and must work again afterwards.
/// - A gateway moves to a node only when that is seen to work, and all chassis follow the database.
/// - Before a node stops, the routes of its BFD sessions are withdrawn. Afterwards the next node announces
///   the routers.
/// - A rebooted node gets its gateways back when it is seen to work.
///
/// A node that does not work now waits for nothing. network/losses/ defers the changes for which no other
/// node can work.

namespace kiln::planner {

/// Changes that move an active gateway to a node. If there are none, the node gets it when it starts.
struct PlannedMove {
  std::vector<ResourceId> changes;
  HostName to;
  Uuid gateway;
};

/// `duties` must be those of this plan.
void protect_gateways(Plan& plan, const resources::Context& context, const Duties& duties,
                      const std::vector<PlannedMove>& moves);

/// True for the actions that protect_gateways() adds. They belong to no change.
bool is_gateway_precaution(const Action& action);

}  // namespace kiln::planner
