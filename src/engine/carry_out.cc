#include "engine/carry_out.h"

#include <utility>

#include <algorithm>
#include "engine/history/record.h"

namespace kiln::engine {

Report joined(Report rounds, Report last) {
  last.steps.insert(last.steps.begin(), rounds.steps.begin(), rounds.steps.end());
  last.rounds.insert(last.rounds.begin(), rounds.rounds.begin(), rounds.rounds.end());
  last.mutations += rounds.mutations;
  last.took += rounds.took;
  last.waited_for_hosts += rounds.waited_for_hosts;
  last.wrote_northbound = last.wrote_northbound || rounds.wrote_northbound;
  return last;
}

std::unique_ptr<Journal> open_journal(const Desired& desired, Session& session, Observer& observer) {
  Result<std::unique_ptr<Journal>> journal = session.open_journal(desired);
  if (!journal) observer.tell("warning: cannot open the journal: " + journal.error().text());
  return journal ? std::move(*journal) : nullptr;
}

Report run_steps(const Plan& plan, const Desired& desired, const std::string& command, Session& session,
                 Observer& observer) {
  return run_steps(plan, desired, command, session, observer, open_journal(desired, session, observer).get());
}

Report run_steps(const Plan& plan, const Desired& desired, const std::string& command, Session& session,
                 Observer& observer, Journal* journal, transport::Transport* guard) {
  observer.begins(plan);
  const std::unique_ptr<Stop> stop = session.listen();
  Seams acting = session.under_lease(guard);
  Report report = execute(plan, desired, acting, session.limits(), journal, stop->asked(), command);
  if (const std::string trouble = journal ? journal->trouble() : ""; !trouble.empty())
    observer.tell("warning: part of this run is missing from the journal, which later runs read: " + trouble);
  return report;
}

Report carry_out(const Plan& plan, const RunInput& desired, const std::string& command, Proof proof,
                 transport::Transport& guard, Session& session, Observer& observer, Report rounds) {
  const std::unique_ptr<Journal> journal = open_journal(desired, session, observer);
  Report report =
      joined(std::move(rounds), run_steps(plan, desired, command, session, observer, journal.get(), &guard));
  // What is not complete needs no proof, and waiting for its checks would only take time.
  if (all_done(report.steps) && !report.interrupted && !proof.later) {
    Seams under_lease = session.under_lease();
    prove(desired, under_lease, session.limits(), report, proof.saved);
    if (journal && std::ranges::count(report.checks, StepStatus::failed, &StepReport::status) > 0)
      journal->checks_failed(report);
  }
  // A step that only waited when it happened does not say so.
  if (HeldLease* const lease = session.lease()) {
    if (!all_done(report.steps)) lease->renew();
    if (const std::string to = lease->lost_to(); !to.empty()) observer.tell(kLostWords + to);
  }
  record_run(plan, report, desired, command, session, observer);
  return report;
}

}  // namespace kiln::engine
