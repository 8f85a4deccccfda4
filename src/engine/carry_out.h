#pragma once

#include <string>

#include "engine/observer.h"
#include "engine/session.h"
#include "model/run_input.h"

namespace kiln::engine {

/// Whether the steps are proven by the whole file, or only for what the plan is about, or by a round that
/// follows.
enum class Proof { whole_file, this_plan, later };

/// The steps alone, with a journal, which says that `command` was run.
Report run_steps(const Plan& plan, const Desired& desired, const std::string& command, Session& session,
                 Observer& observer);

/// The steps, then the proof. The report is one of `rounds` too, those that this one follows.
Report carry_out(const Plan& plan, const RunInput& desired, const std::string& command, Proof proof,
                 Session& session, Observer& observer, Report rounds = {});

}  // namespace kiln::engine
