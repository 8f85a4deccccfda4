#include "engine/safety/turn.h"

#include <algorithm>
#include <utility>

#include "engine/observation/global_keys.h"
#include "engine/safety/safeguards.h"

namespace kiln::engine {

Refusal refusal_of(const LeaseRefusal& refusal) {
  using Why = LeaseRefusal::Why;
  switch (refusal.why) {
    case Why::held:
      return {Ending::held,
              "another run holds the lock: " + refusal.text + " (seen on " + refusal.where + ')'};
    case Why::newer:
      return {Ending::refused, refusal.text};
    case Why::failed:
      return {Ending::failed, "cannot acquire the lock: " + refusal.text};
    case Why::stopped:
      return {.ending = Ending::held, .text = "stopped while waiting", .stopped = true};
  }
  return {Ending::failed, refusal.text};
}

std::optional<Refusal> admit(const Plan& plan, const Desired& desired, const Admission& admission,
                             const Policy& policy, Session& session, Observer& observer) {
  if (!plan.steps.empty())
    if (auto refusal = admission.approve ? admission.approve() : check_approved(plan, policy, observer))
      return refusal;
  // What is done on this machine alone keeps nobody out.
  if (std::ranges::any_of(plan.steps, [](const Step& step) { return step.host != kController; }))
    if (auto refusal = take_lease(plan, desired, policy, session, observer)) return refusal;
  return admission.under_lock();
}

std::optional<Refusal> take_lease(const Plan& plan, const Desired& desired, const Policy& policy,
                                  Session& session, Observer& observer) {
  if (session.lease()) return std::nullopt;
  LeaseSelf self = session.self(policy.command);
  self.lease.plan = plan.id;
  self.lease.commit = plan.revision;
  const auto waiting = [&](const Lease& holder) {
    observer.tell("waiting for " + holder.holder());
    if (holder.command != kWatchCommand || policy.command == kWatchCommand) return;
    GlobalKeys keys(desired, session.seams().transport, session.limits().look_timeout);
    if (Result<TextMap> now = keys.read();
        now && keys.swap(kAwaitedKey, (*now)[kAwaitedKey], holder.fence.run))
      observer.tell("asked the watcher to release the lock after its current steps");
  };
  const auto refusal = session.take_lease(std::move(self), desired, policy.patience, waiting);
  return refusal ? std::optional(refusal_of(*refusal)) : std::nullopt;
}

void give_back_for_the_dead(const Planned& planned, const std::string& command, Session& session) {
  LeaseSelf self = session.self(command);
  std::vector<HostName> places;
  for (const auto& [name, node] : planned.desired.nodes) places.push_back(name);
  if (planned.desired.connects_directly()) places.emplace_back(kCluster);
  const bool any = std::ranges::any_of(places, [&](const HostName& host) {
    const auto lease = read_lease(seen_lease(planned.desired, host, planned.facts));
    return lease && lease->held && lease->format == kLeftFormat && self.is_gone(*lease);
  });
  if (!any || session.lease()) return;
  // Whoever else has one meanwhile ends that of the dead, too.
  static_cast<void>(session.take_lease(std::move(self), planned.desired, Duration{0}, {}));
}

}  // namespace kiln::engine
