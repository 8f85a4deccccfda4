#include "transport/guard.h"

#include <algorithm>

#include "model/sequence.h"

namespace kiln::transport {

Result<Outcome> Guard::act(const HostName& host, const Action& action, Duration timeout) {
  // A step of the cluster is done at whichever member can.
  const bool planned = std::ranges::any_of(plan_.steps, [&](const Step& step) {
    if (step.host == host && step.armed() && std::holds_alternative<RollBack>(action)) return true;
    if (!step.gates.empty() && std::holds_alternative<ChassisFollow>(step.gates.front().condition))
      return action == Action(next_sequence());
    return (step.host == host || step.host == kCluster) &&
           std::ranges::any_of(step.actions,
                               [&](const Action& one) { return &one == &action || one == action; });
  });
  if (!planned)
    return fail(ErrorCode::denied,
                "refused an action that is not in the plan: " + describe(action) + " on " + host);
  return Through::act(host, action, timeout);
}

}  // namespace kiln::transport
