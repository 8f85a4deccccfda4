#include "engine/checking/change_guard.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/quote.h"
#include "base/text.h"
#include "engine/checking/broken_checks.h"
#include "engine/checking/check_record.h"
#include "engine/checking/rollback.h"
#include "engine/observation/global_keys.h"
#include "engine/safety/safeguards.h"
#include "engine/safety/turn.h"
#include "model/lease.h"
#include "model/revision.h"
#include "model/run_record.h"
#include "resources/nb/deployment.h"
#include "resources/nb/roster.h"

namespace kiln::engine {
namespace {

/// Renewals and runs that ignore the logical networks leave the checks' records alone.
bool is_about_networks(const RunInput& desired) {
  return !desired.options.scope.renewals && desired.network_errors.empty() && desired.mode() != Mode::chassis;
}

}  // namespace

std::optional<Refusal> ChangeGuard::examine(const Planned& planned) {
  const RunInput& desired = planned.desired;
  if (std::exchange(is_first_round_, false)) {
    is_new_deployment_ = makes_databases(planned.plan) && resources::global_ids(planned.facts) == nullptr;
    has_undo_ = is_about_networks(desired) && !global_key_in(planned.facts, desired, kUndoKey).empty();
    has_record_ = !global_key_in(planned.facts, desired, kChecksKey).empty();
    rolled_back_ = global_key_in(planned.facts, desired, kRolledBackKey);
    earlier_commit_ = resources::commit_record(planned.facts, desired.key_scope());
    if (has_undo_) observer_.tell(std::string(kUnverifiedRows));
  }
  // In a new deployment, a round without rows would fail every check.
  took_time_ = needs_simulation(planned) && (!is_new_deployment_ || changes_networks(planned.plan));
  if (!took_time_) return std::nullopt;
  observer_.tell("running " + count_of(desired.checks.size(), "check", "checks") +
                 " on a sandbox copy with the planned rows");
  Result<std::vector<StepReport>> broken = broken_checks(planned, session_);
  if (broken)
    for (const std::string& warning : take_unguarded(*broken)) observer_.tell(warning);
  if (!broken && is_new_deployment_ && broken.error().code() == ErrorCode::not_found) {
    observer_.tell("warning: the checks are not run first, which cannot harm a new deployment: " +
                   broken.error().text());
  } else if (!broken) {
    return Refusal{Ending::refused,
                   "`on-failed-check` needs to run the checks first, but cannot: " + broken.error().text() +
                       "\nto apply without them, add --on-failed-check report"};
  } else if (!broken->empty()) {
    std::string text = "the change would break " + count_of(broken->size(), "check", "checks") + ':';
    for (const StepReport& check : *broken)
      text += "\n  " + check.title + ":\n    " + join(split(check.text, '\n'), "\n    ");
    return Refusal{.ending = Ending::refused,
                   .text = text + "\nto apply it anyway, add --on-failed-check report",
                   .breaks_checks = true};
  }
  has_examined_ = true;
  return std::nullopt;
}

std::optional<Refusal> ChangeGuard::prepare(const Plan& plan, const RunInput& desired) {
  if (has_undo_)
    if (auto refusal = take_lease(plan, desired, policy_, session_, observer_)) return refusal;
  if (!changes_networks(plan)) return std::nullopt;
  changed_networks_ = true;
  if (!desired.safety.rolls_back() || desired.checks.empty() || is_new_deployment_ ||
      desired.options.destroys || !is_about_networks(desired))
    return std::nullopt;
  has_undo_ = true;
  observer_.tell("running the checks on the deployment before the change");
  const Result<> prepared = prepare_rollback(plan, desired, session_);
  if (prepared) return std::nullopt;
  return Refusal{Ending::failed, "cannot prepare a rollback: " + prepared.error().text()};
}

void ChangeGuard::conclude(Report& report, const RunInput& desired) {
  const bool is_verified =
      all_done(report.steps) && !report.interrupted && (desired.checks.empty() || !report.checks.empty());
  if (!is_about_networks(desired)) return;
  if (has_undo_ && (is_verified || !desired.safety.rolls_back()))
    roll_back_if_broken(report, desired, policy_.command, session_, observer_);
  if (!is_verified) return;
  const bool is_restored = report.rollback && report.rollback->restored;
  if (!is_restored) forget_rolled_back_commit(desired);
  advise(report, desired);
  if (desired.checks.empty() && !has_record_) return;
  std::vector<StepReport> results = is_restored ? report.rollback->checks : report.checks;
  // A ping also fails because of a problem of the hosts, which status and doctor show while it lasts.
  if (!report.remaining.empty())
    std::erase_if(results, [](const StepReport& check) {
      return check.evidence == Evidence::hosts && check.status == StepStatus::failed;
    });
  const bool is_applied =
      !is_restored && (!desired.safety.guards_changes() || has_examined_ || desired.options.scope.whole());
  Seams seams = session_.under_lease();
  const Result<> recorded = record_checks(desired, results, is_applied, seams, session_.limits());
  if (!recorded && recorded.error().code() != ErrorCode::not_found && report.remaining.empty())
    observer_.tell("warning: the results of the checks are not recorded in the northbound database: " +
                   recorded.error().text());
}

void ChangeGuard::forget_rolled_back_commit(const RunInput& desired) {
  if (desired.revision.empty() || rolled_back_commit(rolled_back_) != desired.revision ||
      policy_.command == kWatchCommand)
    return;
  GlobalKeys keys(desired, session_.under_lease().transport, session_.limits().look_timeout);
  if (const Result<> deleted = keys.erase(kRolledBackKey, rolled_back_); !deleted)
    observer_.tell("warning: `kiln watch` still takes this commit for rolled back: " +
                   deleted.error().text());
}

void ChangeGuard::advise(Report& report, const RunInput& desired) const {
  if (report.rollback || std::ranges::count(report.checks, StepStatus::failed, &StepReport::status) == 0)
    return;
  if (changed_networks_ && !is_new_deployment_) {
    const bool has_commit = is_committed(earlier_commit_) && earlier_commit_ != desired.revision;
    const std::string options = std::string(desired.mode() == Mode::sandbox ? " --sandbox" : "") +
                                (desired.files.empty() ? "" : ' ' + quote(desired.files.front()));
    report.advice.push_back(
        has_commit ? "to go back: kiln apply --rev " + earlier_commit_ + " --allow-older" + options
                   : "to go back, restore the earlier configuration and run: kiln apply" + options);
  }
  if (!desired.safety.guards_changes())
    report.advice.emplace_back(
        R"(to stop a change that breaks a check, use on-failed-check = "rollback" in [safety])");
}

}  // namespace kiln::engine
