#include "engine/execution/perform.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/execution/gate_wait.h"
#include "engine/history/journal.h"

namespace kiln::engine {
namespace {

/// Between the tries of an action that got no answer: it may be sent again, as it changes nothing the second
/// time.
constexpr Duration kBackoffs[] = {Duration{500}, Duration{2000}};
/// Between two searches for a member of a clustered database.
constexpr Duration kSearchAgain{1000};
/// A leader that has not confirmed a transaction by then may have lost the others.
constexpr Duration kLeaderAnswers{10000};
/// An election takes a few of its timers.
constexpr Duration kLongestSearch{60000};

/// After its guard's time a host has so long to answer again.
constexpr Duration kComesBack{60000};

bool no_answer(const Error& error) {
  return error.code() == ErrorCode::unreachable || error.code() == ErrorCode::timed_out;
}

/// One try, written down before and after.
Result<transport::Outcome> try_once(const Step& step, const HostName& host, const Action& action,
                                    Duration timeout, const Means& means) {
  if (means.journal) means.journal->intent(step, action);
  Result<transport::Outcome> outcome = means.transport.act(host, action, timeout);
  if (means.journal)
    means.journal->result(step, action, outcome && outcome->changed, outcome ? "" : outcome.error().text());
  return outcome;
}

/// What a step rests on is looked at when it acts, and again before it is sent another time.
Result<> wait_for_guards(const Step& step, const Means& means) {
  for (const Gate& guard : step.guards) {
    const Result<std::string> seen = wait_for(guard, step.id, means);
    if (!seen) return fail(seen.error(), "precondition not met");
  }
  return {};
}

/// On a host that has a name.
Result<transport::Outcome> act_on_host(const Step& step, const Action& action, const Means& means) {
  for (const Duration backoff : kBackoffs) {
    Result<transport::Outcome> outcome = try_once(step, step.host, action, step.deadline, means);
    if (outcome || !no_answer(outcome.error()) || means.interrupted) return outcome;
    pause(backoff, means);
    KILN_TRY(wait_for_guards(step, means));
  }
  Result<transport::Outcome> last = try_once(step, step.host, action, step.deadline, means);
  // A host that goes down may not say so; the step's gate tells whether it did, and came back.
  if (!last && no_answer(last.error()) && std::holds_alternative<Reboot>(action)) return transport::Outcome{};
  return last;
}

Database database_of(const Action& action) {
  const auto* transact = std::get_if<Transact>(&action);
  return transact ? transact->database : Database::northbound;
}

Result<transport::Outcome> try_on_member(const Step& step, const HostName& member, const Action& action,
                                         Duration timeout, const Means& means) {
  Result<transport::Outcome> outcome = try_once(step, member, action, timeout, means);
  return outcome || member == kCluster ? outcome : fail(outcome.error(), "on " + member);
}

/// At whichever member answers, asked for anew where the last leader is none or does not answer: leaders
/// change while a cluster is made.
Result<transport::Outcome> act_on_cluster(const Step& step, const Action& action, const Means& means) {
  const Database database = database_of(action);
  const Duration end = means.clock.monotonic() + step.deadline;
  if (const std::optional<HostName> leader = means.cluster.recent_leader(database, means.clock.monotonic())) {
    Result<transport::Outcome> outcome =
        try_on_member(step, *leader, action, std::min(step.deadline, kLeaderAnswers), means);
    if (outcome || !no_answer(outcome.error())) return outcome;
  }
  // Once nobody could be asked for so long, the steps that follow do not wait again.
  const Duration found_by =
      means.clock.monotonic() + (means.cluster.was_lost(database) ? Duration{0} : kLongestSearch);
  while (true) {
    const Members members = means.cluster.find(database);
    Result<transport::Outcome> last = fail(ErrorCode::unreachable, members.why);
    const auto send = [&](const HostName& host) {
      const Duration left = end - means.clock.monotonic();
      if (left > Duration{0} && !means.interrupted) last = try_on_member(step, host, action, left, means);
      return last;
    };
    if (auto outcome = on_leader(members, send, no_answer); outcome || !no_answer(outcome.error()))
      return outcome;
    const Duration give_up = members.usable.empty() ? std::min(end, found_by) : end;
    if (means.interrupted || means.clock.monotonic() + kSearchAgain > give_up) {
      if (members.usable.empty()) means.cluster.lose(database);
      return last;
    }
    pause(kSearchAgain, means);
  }
}

/// Not again, and not after the guard's time: it would change what has been put back, with nobody to guard
/// it.
Result<transport::Outcome> act_armed(const Step& step, const Action& action, Duration end,
                                     const Means& means) {
  const Duration left = end - means.clock.monotonic();
  if (left <= Duration{0}) return fail(ErrorCode::timed_out, "the rollback timer has expired");
  return try_once(step, step.host, action, left, means);
}

/// `begun`: when the step's first action was.
Result<> act(const Step& step, const Action& action, Duration begun, const Means& means) {
  const Duration start = means.clock.monotonic();
  const ArmGuard* const armed = step.armed();
  Result<transport::Outcome> outcome =
      armed                   ? act_armed(step, action, begun + std::chrono::seconds(armed->within_s), means)
      : step.host == kCluster ? act_on_cluster(step, action, means)
                              : act_on_host(step, action, means);
  if (!outcome) return fail(std::move(outcome).error(), describe(action));
  means.announcer.say(step.host, ActionDone{.step = step.id,
                                            .action = describe(action),
                                            .changed = outcome->changed,
                                            .took = means.clock.monotonic() - start});
  return {};
}

Result<> act_and_wait(const Step& step, const Means& means) {
  KILN_TRY(wait_for_guards(step, means));
  const Duration begun = means.clock.monotonic();
  for (const Action& action : step.actions) KILN_TRY(act(step, action, begun, means));
  for (const Gate& gate : step.gates) {
    const Result<std::string> seen = wait_for(gate, step.id, means);
    if (!seen)
      return fail(seen.error(), gate.host == kCluster ? "while waiting" : "while waiting on " + gate.host);
  }
  return {};
}

/// At once where the host answers; else its guard does it, and is waited for.
void take_back(const Step& step, Performed& performed, const Means& means) {
  const Duration end = means.clock.monotonic() + std::chrono::seconds(step.armed()->within_s) + kComesBack;
  Result<transport::Outcome> back = try_once(step, step.host, RollBack{}, kComesBack, means);
  while (!back && no_answer(back.error()) && !means.interrupted && means.clock.monotonic() < end) {
    pause(kSearchAgain, means);
    back = try_once(step, step.host, RollBack{}, kComesBack, means);
  }
  if (back && !back->changed) return;  // it was not armed yet, or no longer
  performed.taken_back = back ? TakenBack::yes : TakenBack::failed;
  performed.error += back ? "; " + step.host + " rolled the step back and is reachable"
                          : "; " + step.host + " did not confirm the rollback: " + back.error().text();
}

}  // namespace

Performed perform(const Step& step, const Means& means) {
  const Duration start = means.clock.monotonic();
  const Result<> done = act_and_wait(step, means);
  Performed performed{.error = done ? "" : done.error().text()};
  if (!done && step.armed()) take_back(step, performed, means);
  performed.took = means.clock.monotonic() - start;
  return performed;
}

}  // namespace kiln::engine
