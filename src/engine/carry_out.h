#pragma once

#include <string>

#include "engine/observer.h"
#include "engine/session.h"
#include "model/run_input.h"

namespace kiln::engine {

/// How the steps of a round are verified.
struct Proof {
  bool later = false;           ///< by the round that follows
  const Plan* saved = nullptr;  ///< for prove()
};

/// The report of a run of several rounds. The last one says what remains.
Report joined(Report rounds, Report last);

/// The steps alone, with a journal, which says that `command` was run.
Report run_steps(const Plan& plan, const Desired& desired, const std::string& command, Session& session,
                 Observer& observer);

/// Null, after a warning, if the journal cannot be opened.
std::unique_ptr<Journal> open_journal(const Desired& desired, Session& session, Observer& observer);
/// The same with a journal that the caller has opened, and that may be null. Actions go through `guard` if it
/// is set.
Report run_steps(const Plan& plan, const Desired& desired, const std::string& command, Session& session,
                 Observer& observer, Journal* journal, transport::Transport* guard = nullptr);

/// The steps, then the proof. The report is one of `rounds` too, those that this one follows.
Report carry_out(const Plan& plan, const RunInput& desired, const std::string& command, Proof proof,
                 transport::Transport& guard, Session& session, Observer& observer, Report rounds = {});

}  // namespace kiln::engine
