#include "engine/converge.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/text.h"
#include "engine/backup/last_backup.h"
#include "engine/carry_out.h"
#include "engine/checking/change_guard.h"
#include "engine/proof/propagate.h"
#include "engine/proof/prove.h"
#include "engine/safety/address_guard.h"
#include "engine/safety/recheck.h"
#include "engine/safety/safeguards.h"
#include "engine/safety/turn.h"
#include "model/silence.h"
#include "planner/ending.h"
#include "planner/forecast.h"
#include "resources/nb/roster.h"

namespace kiln::engine {
namespace {

/// No step: the observation that says so is the proof of the `rounds` before. Where nothing was put off only
/// the checks are left.
Report only_checks(const Planned& planned, const RunInput& desired, const std::string& command,
                   Session& session, Observer& observer, Report rounds, const Plan* saved) {
  const Plan& plan = planned.plan;
  const Clock& clock = session.seams().clock;
  Report report = std::move(rounds);
  report.plan_id = plan.id;
  set_put_off(planned, report);
  // It may be about to work: that takes another look.
  if (report.wrote_northbound || (plan.deferred() == 0 && !plan.troubles.empty())) {
    Seams under_lease = session.under_lease();
    prove(desired, under_lease, session.limits(), report, saved);
  } else if (report.remaining.empty()) {
    const Duration started = clock.monotonic();
    report.checks = verify(desired, session.seams(), session.limits());
    report.took += clock.monotonic() - started;
  }
  if (std::ranges::count(report.checks, StepStatus::failed, &StepReport::status) == 0) return report;
  if (const std::unique_ptr<Journal> journal = open_journal(planned.desired, session, observer)) {
    journal->begin_run(plan, command);
    Report without_steps;
    without_steps.plan_id = plan.id;
    journal->end_run(without_steps);
    journal->checks_failed(report);
  }
  return report;
}

/// True if the plan makes nothing but what was put off by one that somebody has said yes to, and nothing that
/// could not be undone: the plan before only predicted such steps.
bool is_approved(const Plan& plan, const std::set<ResourceId>& shown) {
  return !plan.goes_on && std::ranges::none_of(plan.steps, &Step::irreversible) &&
         std::ranges::count(plan.losses, Loss::Status::reported, &Loss::status) == 0 &&
         std::ranges::all_of(plan.changes, [&](const Change& change) {
           return change.verb == Verb::defer ||
                  ((change.verb == Verb::create || change.verb == Verb::update) && shown.contains(change.id));
         });
}

/// True if the plan creates or converts the northbound database, which may then take more defaults.
bool brings_schema(const Planned& planned) {
  const auto converts = [](const Action& action) {
    const auto* conversion = std::get_if<ConvertDatabase>(&action);
    return conversion != nullptr && conversion->database == Database::northbound;
  };
  return !planned.awaiting_schema.empty() &&
         (makes_databases(planned.plan) || std::ranges::any_of(planned.plan.steps, [&](const Step& step) {
            return std::ranges::any_of(step.actions, converts);
          }));
}

/// `kiln destroy` also deletes rows from a database that keeps running: one that is external, that holds
/// protected rows, or whose removal is deferred.
std::optional<Refusal> back_up_destroyed_rows(const Plan& plan, const Desired& desired,
                                              const std::string& under, Session& session,
                                              Observer& observer) {
  if (desired.mode() == Mode::sandbox || planner::ending_databases(plan).contains(Database::northbound) ||
      std::ranges::none_of(plan.steps, has_northbound_transaction))
    return std::nullopt;
  BackupOf of;
  for (const auto& [name, node] : desired.nodes) of.holders.push_back(name);
  of.databases = {Database::northbound};
  const Result<Backup> backup =
      take_backup(desired, session.seams(), session.limits(), session.files(), under, of);
  if (!backup) return Refusal{Ending::failed, "the backup failed: " + backup.error().text()};
  observer.tell("the northbound database is backed up in " + backup->folder +
                "; `kiln restore` can restore the rows from there");
  return std::nullopt;
}

/// A failure is told by the report; what was put off makes it no better, and no step that failed waits.
Ending ending_of_round(const Plan& plan, const Report& report) {
  if (plan.deferred() == 0 || report.taken_back() != TakenBack::no || report.rollback)
    return ending_of(report);
  if (refused_change(plan)) return Ending::refused;
  const bool all_went = all_done(report.steps) && !report.interrupted;
  return all_went && waits_for_members(plan) ? Ending::waits : Ending::partly;
}

/// What must hold before the lock is taken, in order: the safety checks, the approval, and the backup of
/// databases that the plan ends. Sets `asked` if the observer was asked, which may have taken long.
std::optional<Refusal> pass_safeguards(const Planned& planned, const Policy& policy, Session& session,
                                       Observer& observer, bool& asked) {
  const Plan& plan = planned.plan;
  const RunInput& desired = planned.desired;
  if (auto refusal = check_purge(plan, desired, session, observer)) return refusal;
  if (policy.everything_goes || (desired.options.new_database && makes_databases(plan))) {
    asked = !policy.loss_approved;
    if (auto refusal = check_loss_accepted(plan, policy, observer)) return refusal;
  }
  if (policy.everything_goes) {
    if (auto refusal = back_up_destroyed_rows(plan, desired, policy.backups, session, observer))
      return refusal;
    return back_up_what_ends(plan, desired, policy.backups, session, observer);
  }
  if (auto refusal = check_last_central(plan)) return refusal;
  if (auto refusal = policy.in_pipeline ? check_committed(desired, planned.facts) : std::nullopt)
    return refusal;
  if (auto refusal = check_history(plan)) return refusal;
  if (auto refusal = check_budget(plan, desired, policy.allow_delete)) return refusal;
  if (auto refusal = check_authority(plan, session.authority())) {
    session.audit(authority_event("issue_certificate", plan.cluster, "refused"));
    return refusal;
  }
  asked = asked || !policy.approved;
  if (auto refusal = check_approved(plan, policy, observer)) return refusal;
  return back_up_what_ends(plan, desired, policy.backups, session, observer);
}

/// So that one command can allow all that the plan needs.
Refusal with_deletions(Refusal refusal, const Planned& planned, const Policy& policy) {
  if (const auto over = refusal.losses.empty()
                            ? std::nullopt
                            : check_budget(planned.plan, planned.desired, policy.allow_delete))
    refusal.deletions = over->deletions;
  return refusal;
}

/// The steps of a saved plan that are still to be done. Sets `stale` if the plan no longer fits.
Plan pending_part(const SavedPlan& saved, const RunInput& desired, Session& session, Observer& observer,
                  std::vector<planner::Stale>& stale) {
  Plan plan =
      saved.of_other_version ? migrated(saved.plan, desired, session.seams(), session.limits()) : saved.plan;
  if (saved.of_other_version && plan.steps != saved.plan.steps)
    observer.tell("another version of kiln saved this plan; its steps were updated for this version");
  planner::Recheck now = recheck(plan, desired, session.seams(), session.limits());
  stale = std::move(now.stale);
  if (!stale.empty()) return {};
  plan.troubles.clear();
  return planner::without(std::move(plan), now.satisfied);
}

}  // namespace

std::expected<Planned, Refusal> plan_for(const RunInput& desired, Session& session, Observer& observer,
                                         const SavedPlan* saved) {
  std::vector<planner::Stale> stale = saved ? planner::edited(saved->plan) : std::vector<planner::Stale>();
  if (!stale.empty()) return std::unexpected(Refusal{.ending = Ending::stale, .stale = std::move(stale)});
  PlanSource source;
  if (saved)
    source = [&](const RunInput& now) { return pending_part(*saved, now, session, observer, stale); };
  const auto look = [&] { return plan(desired, session.seams(), session.limits(), source); };
  Result<Planned> planned = look();
  if (planned && !saved && session.ask_for_ways(planned->desired, observer)) planned = look();
  if (!planned) return std::unexpected(Refusal{Ending::failed, planned.error().text()});
  if (!stale.empty()) return std::unexpected(Refusal{.ending = Ending::stale, .stale = std::move(stale)});
  if (saved) planned->plan.later = {};
  planned->plan.revision = desired.revision;
  if (!saved) planned->plan.digests = desired.digests;
  observer.confirmed(planned->confirmed);
  observer.found(planned->diags);
  if (planned->diags.has_errors()) {
    const bool whose = std::ranges::any_of(planned->diags.all(),
                                           [](const Diag& diag) { return diag.slug == "two-deployments"; });
    return std::unexpected(Refusal{whose ? Ending::refused : Ending::invalid});
  }
  const std::size_t nodes = planned->desired.nodes.size();
  if (nodes == 0 && desired.connects_directly())
    if (auto why = planned->facts.cause(kCluster, resources::roster_look()))
      return std::unexpected(Refusal{Ending::failed, std::move(*why)});
  if (nodes > 0 && silent_nodes(planned->desired, planned->facts).size() == nodes)
    return std::unexpected(Refusal{Ending::failed, "all hosts are unreachable, so kiln cannot plan"});
  return std::move(*planned);
}

Ending ending_of(const Report& report) {
  if (report.rollback) return report.rollback->error.empty() ? Ending::rows_restored : Ending::restore_failed;
  if (report.taken_back() == TakenBack::yes) return Ending::rolled_back;
  if (report.taken_back() == TakenBack::failed) return Ending::roll_back_failed;
  const bool complete = all_done(report.steps) && report.remaining.empty();
  if (report.interrupted || (!complete && report.mutations > 0)) return Ending::partly;
  return report.succeeded() ? Ending::done : Ending::failed;
}

Converged converge(const RunInput& desired, Session& session, const Policy& policy, Observer& observer,
                   const SavedPlan* saved) {
  const Plan* const limit = saved ? &saved->plan : nullptr;
  Converged run;
  std::set<ResourceId> shown;  // what the rounds before this one have put off
  ChangeGuard checks(session, policy, observer);
  for (int round = 1;; ++round) {
    auto planned = plan_for(desired, session, observer, saved);
    const auto stop = [&](Refusal why) {
      run.ending = run.report ? Ending::partly : why.ending;  // what the rounds before this one did stays
      run.refusal = std::move(why);
      if (planned) run.plan = std::move(planned->plan);
      return std::move(run);
    };
    if (!planned) return stop(std::move(planned.error()));
    const Plan& plan = planned->plan;
    observer.show(*planned);
    if (round == 1)
      if (auto refusal = check_replacement(plan, desired, observer)) return stop(std::move(*refusal));
    if (round == 1) tell_unknown_subjects(*planned, plan.losses, observer);
    if (auto refusal = check_losses(plan)) return stop(with_deletions(std::move(*refusal), *planned, policy));
    if (auto refusal = checks.examine(*planned)) return stop(std::move(*refusal));
    // From here whoever watches has seen everything that this round will do.
    Policy of_round = policy;
    of_round.approved = policy.approved || is_approved(plan, shown);
    bool asked = false;
    planner::Recheck now;
    const auto approve = [&] { return pass_safeguards(*planned, of_round, session, observer, asked); };
    const auto recheck_plan = [&]() -> std::optional<Refusal> {
      if (plan.steps.empty()) give_back_for_the_dead(*planned, policy.command, session);
      const bool moved = session.lease() && round == 1 && session.lease()->moved_since(planned->facts);
      if (moved || asked || (checks.took_time() && !plan.steps.empty()))
        now = recheck(plan, planned->desired, session.seams(), session.limits());
      if (now.stale.empty()) return std::nullopt;
      return Refusal{.ending = Ending::stale, .stale = std::move(now.stale)};
    };
    if (auto refusal = admit(plan, planned->desired, {approve, recheck_plan}, policy, session, observer))
      return stop(std::move(*refusal));
    const Plan fewer = now.satisfied.empty() ? Plan() : planner::without(plan, now.satisfied);
    const Plan& left = now.satisfied.empty() ? plan : fewer;  // of many rows a copy is large
    if (!plan.steps.empty() && left.steps.empty()) {
      observer.tell("all planned changes were already made in the meantime; planning again");
      continue;
    }
    if (auto refusal = checks.prepare(left, planned->desired)) return stop(std::move(*refusal));
    if (session.interrupted())
      return stop({.ending = Ending::partly,
                   .text = "stopped",
                   .state = "no step of this plan was started",
                   .stopped = true});
    // From here hosts are changed, by the steps of this plan and nothing else.
    const bool leads =
        !saved &&
        ((round < planner::kMostRounds && planner::has_next_round(plan, planned->desired, planned->facts)) ||
         (round <= planner::kMostRounds && brings_schema(*planned)));
    AddressGuard guard(session.under_lease(), left, planned->desired, planned->facts);
    // The verification updates the rows that were read, and must copy them if these facts still share them.
    if (!leads && !plan.steps.empty()) planned->facts = {};
    Report before = std::move(run.report).value_or(Report{});
    run.report =
        plan.steps.empty()
            ? only_checks(*planned, desired, policy.command, session, observer, std::move(before), limit)
            : carry_out(left, planned->desired, policy.command, {.later = leads, .saved = limit}, guard,
                        session, observer, std::move(before));
    if (leads && all_done(run.report->steps) && !run.report->interrupted) {
      shown = planned->awaiting_schema;
      for (const Change& change : plan.changes)
        if (change.verb == Verb::defer) shown.insert(change.id);
      set_put_off(*planned, *run.report);  // should the next round not begin
      if (run.report->remaining.empty())
        run.report->remaining = {"more changes remain; run `kiln plan` to see them"};
      observer.goes_on(plan.deferred() > 0 ? count_of(plan.deferred(), "change was", "changes were") +
                                                 " deferred until now; planning again"
                                           : "more changes are possible now; planning again");
      await_renewed_members(*planned, session.seams(), session.limits(),
                            [&] { return session.interrupted(); });
      continue;
    }
    if (const Change* refused = refused_change(plan); refused && refused->reason == Reason::cannot_sign)
      session.audit(authority_event("issue_certificate", refused->id.text(), "refused"));
    checks.conclude(*run.report, planned->desired);
    run.ending = ending_of_round(plan, *run.report);
    run.plan = std::move(planned->plan);
    return run;
  }
}

}  // namespace kiln::engine
