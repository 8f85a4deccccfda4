#pragma once

#include <string>
#include <vector>

#include "model/action.h"
#include "model/id.h"
#include "model/plan.h"
#include "resources/ovs/host_links.h"

/// The parts that the steps of configured and of unwanted bridges share.

namespace kiln::resources {

/// The refusal of a step that would take the SSH address away.
std::string why_way_in_stays(const HeldAddress& address, const HostName& host);
/// Deletes the veth pairs of a bridge that no bridge has in `later`.
std::vector<Action> remove_unused_pairs(const HostLinks& now, const std::string& bridge,
                                        const HostLinks& later);
/// Arms a guard that restores the bridge's unit, its links, these other links, and the links on top of them.
void guard_bridge(Step& step, const std::string& bridge, const std::vector<std::string>& links,
                  const HostLinks& now);

}  // namespace kiln::resources
