#pragma once

#include <expected>
#include <optional>

#include "engine/observer.h"
#include "engine/session.h"
#include "model/run_input.h"

/// What whoever wants hosts to be as a file says calls: a terminal, and whatever has none.

namespace kiln::engine {

/// What came of a run.
struct Converged {
  Ending ending{};
  std::optional<Refusal> refusal = {};  ///< why its last round did not begin
  std::optional<Report> report = {};    ///< of all rounds that began
  Plan plan = {};                       ///< of the last round: what it has put off
};

/// Plan, show, ask, carry out and prove, again where what was put off may be known by then. Where somebody
/// was asked, or another run was at work, what the plan rests on is looked at again before anything is done:
/// Ending::stale if it changed.
Converged converge(const RunInput& desired, Session& session, const Policy& policy, Observer& observer);

/// The first half of a round: looks at the hosts and plans, and has the observer told what was found. The
/// plan may be shown and carried out.
std::expected<Planned, Refusal> plan_for(const RunInput& desired, Session& session, Observer& observer);

/// Whether a plan that has been shown may begin.
struct Consent {
  std::optional<Refusal> refusal = {};
  bool asked = false;  ///< which took as long as it took
};

/// Everything that must hold before the first change of any plan, in order: the safety checks, the approval,
/// the backup of databases that the plan ends, and the lock. `facts` are needed only with
/// Policy::in_pipeline.
Consent pass_safeguards(const Plan& plan, const RunInput& desired, const Facts& facts, const Policy& policy,
                        Session& session, Observer& observer);

/// How a run ended that has this report, and put nothing off.
Ending ending_of(const Report& report);

}  // namespace kiln::engine
