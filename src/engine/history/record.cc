#include "engine/history/record.h"

#include <algorithm>
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/git/git_squash.h"
#include "engine/execution/runner.h"
#include "engine/observation/global_keys.h"
#include "engine/safety/lease_self.h"
#include "planner/rolled_out.h"
#include "resources/nb/deployment.h"

namespace kiln::engine {
namespace {

/// Nobody is to wait long for what only explains.
constexpr Duration kRecordTimeout{5000};

std::string result_of(const Plan& plan, const Report& report, const Desired& desired) {
  if (report.rollback) return "rolled-back";
  if (report.interrupted) return "interrupted";
  if (!all_done(report.steps)) return "failed";
  if (plan.left_out + plan.deferred() > 0 || !desired.network_errors.empty()) return "partial";
  return std::ranges::count(report.checks, StepStatus::failed, &StepReport::status) > 0 ? "check-failed"
                                                                                        : "complete";
}

/// Not those on which a step has failed: they may answer no more.
std::vector<HostName> changed_hosts(const Plan& plan, const Report& report, const Desired& desired) {
  std::map<std::string, StepStatus> ends;
  for (const StepReport& step : report.steps) ends[step.step] = step.status;
  std::set<HostName> hosts;
  for (const Step& step : plan.steps)
    if (const auto node = desired.nodes.find(step.host); node != desired.nodes.end() &&
                                                         node->second.stays() && !step.actions.empty() &&
                                                         ends[step.id] == StepStatus::done)
      hosts.insert(step.host);
  for (const StepReport& step : report.steps)
    if (step.status == StepStatus::failed) hosts.erase(step.host);
  return {hosts.begin(), hosts.end()};
}

Result<> record_in_northbound(RunRecord record, const Plan& plan, const Desired& desired, GlobalKeys& keys) {
  KILN_TRY_ASSIGN(TextMap now, keys.read());
  if (const std::string& commit = now[resources::kCommitKey];
      commit == record.commit || (record.result == "rolled-back" && !commit.empty())) {
    const std::string& stored = now[resources::kCommitPatchesKey];
    const std::string patches = config::make_patch_record(desired.files, commit);
    if (!patches.empty() && patches != stored)
      KILN_TRY(keys.swap(resources::kCommitPatchesKey, stored, patches));
  }
  if (const std::string rolled_out = planner::rolled_out_record(desired);
      (record.applied_everything() || record.result == "partial") &&
      planner::completes_rollout(plan, desired) && !rolled_out.empty() &&
      rolled_out != now[planner::kRolledOutKey])
    KILN_TRY(keys.swap(planner::kRolledOutKey, now[planner::kRolledOutKey], rolled_out));
  const std::vector<RunRecord> runs = read_run_records(now[kRunsKey]);
  const bool has_rows = std::ranges::any_of(plan.changes, [](const Change& change) {
    return change.verb != Verb::defer && catalog::find_row_kind(change.id.kind) != nullptr;
  });
  // A run that is limited to hosts leaves the rows at their version.
  const bool keeps_rows = !has_rows && (!plan.part.empty() || !desired.network_errors.empty());
  if (const int version = keeps_rows ? applied_defaults(runs) : desired.defaults_version;
      version != kFirstDefaults)
    record.defaults = std::to_string(version);
  std::vector<std::string> lines{record.text()};
  for (const RunRecord& earlier : runs)
    if (lines.size() < kRecordedRuns) lines.push_back(earlier.text());
  return keys.swap(kRunsKey, now[kRunsKey], join(lines, "\n"));
}

}  // namespace

// The record contains the plan's id and result, so writing it cannot be a step of that plan. It is written
// after the verification, while the run still holds the lock. A killed run leaves no record.
void record_run(const Plan& plan, const Report& report, const Desired& desired, const std::string& command,
                Session& session, Observer& observer) {
  if (!session.lease() || !session.lease()->lost_to().empty() || report.mutations == 0) return;
  const Seams seams = session.under_lease();
  const RunRecord record{.at = format_utc(seams.clock.now()),
                         .command = command,
                         .by = user_at_host(),
                         .kiln = session.self(command).lease.kiln,
                         .plan = plan.id,
                         .commit = plan.revision,
                         .result = result_of(plan, report, desired)};
  const std::vector<HostName> hosts = changed_hosts(plan, report, desired);
  std::vector<Result<transport::Outcome>> written(hosts.size());
  ThreadRunner runner;
  for_each(runner, hosts.size(), session.limits().parallel_hosts, [&](std::size_t at) {
    written[at] = seams.transport.act(hosts[at], WriteFile{kAppliedPath, record.text() + '\n', 0644},
                                      session.limits().look_timeout);
  });
  GlobalKeys keys(desired, seams.transport, kRecordTimeout);
  const Result<> noted = record_in_northbound(record, plan, desired, keys);
  if (!record.applied_everything()) return;
  for (std::size_t at = 0; at < hosts.size(); ++at)
    if (!written[at])
      observer.tell("warning: this run is not recorded on " + hosts[at] + ": " + written[at].error().text());
  if (!noted && noted.error().code() != ErrorCode::not_found)
    observer.tell("warning: this run is not recorded in the northbound database: " + noted.error().text());
}

}  // namespace kiln::engine
