#include "engine/checking/rollback.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "base/text.h"
#include "engine/carry_out.h"
#include "engine/checking/broken_checks.h"
#include "engine/checking/check_record.h"
#include "engine/checking/live_rows.h"
#include "engine/history/journal_read.h"
#include "engine/history/record.h"
#include "engine/observation/global_keys.h"
#include "engine/proof/checks.h"
#include "engine/proof/propagate.h"
#include "model/run_record.h"
#include "pki/digest.h"
#include "planner/undo/record.h"
#include "resources/nb/api_sequence.h"
#include "resources/nb/deployment.h"

namespace kiln::engine {
namespace {

constexpr std::string_view kRolledBackFormat = "1 ";
/// Another writer can change a value between the reading and the transaction.
constexpr int kRollbackAttempts = 5;

/// Most keys of NB_Global describe the hosts, which are not rolled back.
void keep_network_keys(ovsdb::Tables& tables, const Desired& desired) {
  const KeyScope scope = desired.key_scope();
  tables[resources::api_sequence::kTable].erase(
      resources::api_sequence::row_uuid());  // it only orders writes
  for (auto& [uuid, row] : tables["NB_Global"]) {
    TextMap keys = ovsdb::column(row, "external_ids").as_string_map();
    std::erase_if(keys, [&](const auto& pair) {
      return !is_mark_key(pair.first, pair.second) && pair.first != scope.stored(resources::kCommitKey) &&
             !pair.first.starts_with(scope.stored(resources::kIncludePrefix));
    });
    row = {{"options", ovsdb::column(row, "options")}, {"external_ids", ovsdb::Value::strings(keys)}};
  }
}

/// A record is void if a version of kiln that does not know it has applied a configuration since.
std::optional<planner::UndoRecord> pending_record(TextMap& keys) {
  Result<planner::UndoRecord> record = planner::UndoRecord::read(keys[kUndoKey]);
  const auto is_later = [&](const RunRecord& run) { return run.result == "complete" && run.at > record->at; };
  if (!record || std::ranges::any_of(read_run_records(keys[kRunsKey]), is_later)) return std::nullopt;
  return std::move(*record);
}

/// Runs checks without announcing them.
std::vector<StepReport> verify_quietly(const RunInput& desired, Session& session, Duration deadline) {
  IgnoredEvents events;
  const Seams& loud = session.seams();
  Seams quiet{loud.transport, loud.clock, loud.random, events, loud.history, loud.traffic};
  return verify(desired, quiet, session.limits(), deadline);
}

Plan rollback_plan(planner::Reversal reversal, const Desired& desired) {
  const KeyScope scope = desired.key_scope();
  ovsdb::Mutate keys{
      "NB_Global",
      {},
      {{"external_ids", "delete",
        ovsdb::Value::strings(std::vector{scope.stored(kUndoKey), scope.stored(kRolledBackKey)})}}};
  if (!desired.revision.empty())
    keys.mutations.push_back(
        {"external_ids", "insert",
         ovsdb::Value::string_map(
             {{scope.stored(kRolledBackKey), std::string(kRolledBackFormat) + desired.revision}})});
  reversal.transaction.emplace_back(std::move(keys));
  Plan plan;
  plan.cluster = desired.cluster.name;
  plan.revision = desired.revision;
  Step& step = plan.steps.emplace_back();
  step.id = "rollback";
  step.host = kCluster;
  step.title = "restore " + count_of(reversal.rows, "row", "rows");
  step.why = {"a check that passed before the run fails"};
  step.actions.emplace_back(Transact{Database::northbound, std::move(reversal.transaction)});
  return plan;
}

/// Runs the checks again once the chassis forward by the restored rows.
void verify_restored(const std::vector<StepReport>& broken, const RunInput& desired, Session& session,
                     Rollback& rollback) {
  Seams seams = session.under_lease();
  ThreadWaiter waiter;
  const Result<Planned> now = plan(desired, seams, session.limits());
  const std::vector<std::string> late =
      now ? propagate_to_all(now->desired, now->facts, seams, session.limits(), waiter)
          : std::vector{now.error().text()};
  RunInput again = desired;
  again.checks.clear();
  for (const StepReport& report : broken) again.checks.push_back(*check_of(desired, report.step));
  rollback.checks = verify_quietly(again, session, kCheckDeadline);
  for (StepReport& report : rollback.checks)
    report.step =
        broken.at(static_cast<std::size_t>(check_of(again, report.step) - again.checks.data())).step;
  if (std::ranges::count(rollback.checks, StepStatus::failed, &StepReport::status) > 0)
    rollback.error = "a check still fails, so its cause is not in these rows";
  else if (!late.empty())
    rollback.error = join(late, "; ");
}

Rollback restore(const planner::UndoRecord& record, const std::vector<StepReport>& broken, RunInput desired,
                 const std::string& command, Session& session, Observer& observer) {
  Rollback rollback;
  for (int attempt = 1; attempt <= kRollbackAttempts; ++attempt) {
    const Result<LiveRows> live = read_live_rows(desired, session.seams(), session.limits());
    if (!live) return {.error = live.error().text()};
    planner::Reversal reversal = planner::reverse_edits(record.runs, live->tables);
    rollback.kept = reversal.kept;
    Plan plan = rollback_plan(std::move(reversal), desired);
    plan.id = pki::sha256(record.text()).substr(0, 12);
    Report report = run_steps(plan, desired, command + std::string(kRollbackSuffix), session, observer);
    rollback.restored = all_done(report.steps);
    rollback.error = rollback.restored || !report.steps.front().text.empty() ? report.steps.front().text
                                                                             : "it was interrupted";
    if (report.interrupted && !rollback.restored) break;
    if (!rollback.restored) continue;
    report.rollback = rollback;

    desired.defaults_version = record.defaults_version;
    record_run(plan, report, desired, command, session, observer);
    verify_restored(broken, desired, session, rollback);
    break;
  }
  return rollback;
}

}  // namespace

Result<> prepare_rollback(const Plan& plan, const RunInput& desired, Session& session) {
  std::set<std::string> passed;
  std::vector<std::size_t> doubtful;
  for (const StepReport& report : verify_quietly(desired, session, kUnfinishedCheckDeadline)) {
    const CheckSpec* const check = check_of(desired, report.step);
    if (report.status == StepStatus::done) passed.insert(digest_of_check(*check));
    if (report.status == StepStatus::failed && report.evidence == Evidence::sandbox)
      doubtful.push_back(static_cast<std::size_t>(check - desired.checks.data()));
  }
  KILN_TRY_ASSIGN(LiveRows live, read_live_rows(desired, session.seams(), session.limits()));
  KILN_TRY_ASSIGN(const std::vector<StepReport> before, results_before(live, desired, doubtful, session));
  for (const StepReport& report : before)
    if (report.status == StepStatus::done) passed.insert(digest_of_check(*check_of(desired, report.step)));
  GlobalKeys keys(desired, session.under_lease().transport, session.limits().look_timeout);
  KILN_TRY_ASSIGN(TextMap stored, keys.read());
  planner::UndoRecord record = pending_record(stored).value_or(
      planner::UndoRecord{"", applied_defaults(read_run_records(stored[kRunsKey])), {}, {}});
  record.passed.merge(passed);
  if (record.passed.empty()) return {};
  ovsdb::Tables after = planner::tables_after(live.tables, plan);
  for (ovsdb::Tables* tables : {&live.tables, &after}) keep_network_keys(*tables, desired);
  record.runs.push_back(planner::edits_between(live.tables, after));
  record.at = format_utc(session.seams().clock.now());
  return keys.swap(kUndoKey, stored[kUndoKey], record.text());
}

void roll_back_if_broken(Report& report, const RunInput& desired, const std::string& command,
                         Session& session, Observer& observer) {
  GlobalKeys keys(desired, session.under_lease().transport, session.limits().look_timeout);
  Result<TextMap> stored = keys.read();
  if (!stored) {
    if (std::ranges::any_of(report.checks, &StepReport::is_disproved))
      report.rollback = {.error = stored.error().text()};
    return;
  }
  const std::optional<planner::UndoRecord> record = pending_record(*stored);
  std::vector<StepReport> broken;
  for (const StepReport& check : report.checks)
    if (record && desired.safety.rolls_back() && check.is_disproved() &&
        record->passed.contains(digest_of_check(*check_of(desired, check.step))))
      broken.push_back(check);
  if (record && !broken.empty()) {
    observer.tell(count_of(broken.size(), "check", "checks") +
                  " passed before this change and now failed; restoring the rows");
    report.rollback = restore(*record, broken, desired, command, session, observer);
  } else if (const std::string& text = (*stored)[kUndoKey]; !text.empty()) {
    if (const Result<> deleted = keys.erase(kUndoKey, text); !deleted)
      observer.tell("warning: cannot delete the record for a rollback: " + deleted.error().text());
  }
}

std::string rolled_back_commit(const std::string& stored) {
  return stored.starts_with(kRolledBackFormat) ? stored.substr(kRolledBackFormat.size()) : "";
}

}  // namespace kiln::engine
