#pragma once

#include <functional>
#include <optional>
#include <string>

#include "engine/observer.h"
#include "engine/session.h"

/// Whether a plan may begin, and whose turn it is to change the deployment.

namespace kiln::engine {

/// The parts of admit() that differ between commands.
struct Admission {
  /// The safety checks and questions, and backups that need no lock. The default is check_approved().
  std::function<std::optional<Refusal>()> approve = {};
  /// What only counts once no other run can change anything, such as the recheck of the plan.
  std::function<std::optional<Refusal>()> under_lock;
};

/// Every plan passes here after it was shown and before its first step. In this order, it is approved, the
/// lock is taken until the session ends, and `under_lock` runs. A plan without steps needs only the last.
std::optional<Refusal> admit(const Plan& plan, const Desired& desired, const Admission& admission,
                             const Policy& policy, Session& session, Observer& observer);

/// Takes the lock, unless the session holds it.
std::optional<Refusal> take_lease(const Plan& plan, const Desired& desired, const Policy& policy,
                                  Session& session, Observer& observer);

/// What a run of this machine that was killed between its last step and its end has left: a plan without a
/// step gives it back. Nothing where there is none.
void give_back_for_the_dead(const Planned& planned, const std::string& command, Session& session);

/// Why there is no lease, as a run says it.
Refusal refusal_of(const LeaseRefusal& refusal);

}  // namespace kiln::engine
