#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <vector>

#include "model/plan.h"
#include "model/reason.h"
#include "model/spec.h"
#include "model/state.h"
#include "planner/order.h"

/// Security comes before connectivity: no state between two transactions has a port without its ACLs, or only
/// some of the changes to ACLs, port groups and address sets.

namespace kiln::planner {

/// True if an ACL, a port group, an address set or a global option changes.
bool changes_filters(const std::vector<Change>& changes);

/// Steps of rows, each list in an order that respects their needs.
struct SecurityPhases {
  std::vector<std::size_t> before;   ///< deletions, and what the filters need
  std::vector<std::size_t> filters;  ///< all changes to filters, and moves of ports; one transaction
  std::vector<std::size_t> after;    ///< everything else, such as new ports, NAT and routes
};

/// Sorts steps that are too many for one transaction; returns nothing if none of them changes a filter.
/// `steps` respects their needs. In `graph`, filters no longer wait for new ports: the server drops a port
/// group's reference to a missing port, and the port adds itself to its groups when it is created.
std::optional<SecurityPhases> security_phases(StepGraph& graph, const std::vector<std::size_t>& steps,
                                              const std::vector<Change>& changes);

/// The changes of `plan` that must wait because a filter cannot be written: the new ports that it would
/// protect, and the deletions of the ACLs that it may replace.
std::map<ResourceId, Hindrance> held_for_security(const Plan& plan, const Desired& desired);

}  // namespace kiln::planner
