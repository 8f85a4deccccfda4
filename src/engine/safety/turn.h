#pragma once

#include <optional>
#include <string>

#include "engine/observer.h"
#include "engine/session.h"

/// Whose turn it is to change the deployment.

namespace kiln::engine {

/// What must hold before the first change of whatever changes hosts or databases: nobody else does, from now
/// until the session ends. After the answer, and before what the answer rests on is looked at once more; not
/// for a plan without a step. Nothing: it is held, or was already.
std::optional<Refusal> take_turn(const Plan& plan, const Desired& desired, const Policy& policy,
                                 Session& session, Observer& observer);

/// The same for any plan, also one without steps.
std::optional<Refusal> take_lease(const Plan& plan, const Desired& desired, const Policy& policy,
                                  Session& session, Observer& observer);

/// What a run of this machine that was killed between its last step and its end has left: a plan without a
/// step gives it back. Nothing where there is none.
void give_back_for_the_dead(const Planned& planned, const std::string& command, Session& session);

/// Why there is no lease, as a run says it.
Refusal refusal_of(const LeaseRefusal& refusal);

}  // namespace kiln::engine
