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

/// A plan that `kiln plan -o` wrote.
struct SavedPlan {
  Plan plan;
  bool of_other_version = false;  ///< another version of kiln wrote it
};

/// Plan, show, ask, carry out and prove, again where what was put off may be known by then. Where somebody
/// was asked, or another run was at work, what the plan rests on is looked at again before anything is done:
/// Ending::stale if it changed. With `saved`, its pending steps take the place of a new plan, in one round.
Converged converge(const RunInput& desired, Session& session, const Policy& policy, Observer& observer,
                   const SavedPlan* saved = nullptr);

/// The first half of a round: looks at the hosts and plans, and has the observer told what was found. The
/// plan may be shown and carried out.
std::expected<Planned, Refusal> plan_for(const RunInput& desired, Session& session, Observer& observer,
                                         const SavedPlan* saved = nullptr);

/// How a run ended that has this report, and put nothing off.
Ending ending_of(const Report& report);

}  // namespace kiln::engine
