#include "engine/checking/broken_checks.h"

#include <algorithm>
#include <numeric>

#include <utility>

#include "base/text.h"
#include "catalog/catalog.h"
#include "engine/checking/check_record.h"
#include "engine/checking/live_rows.h"
#include "engine/observation/global_keys.h"
#include "model/run_record.h"
#include "planner/undo/undo.h"
#include "resources/nb/global_options.h"
#include "resources/nb/roster.h"
#include "resources/provider/provider.h"

namespace kiln::engine {

bool changes_networks(const Plan& plan) {
  return std::ranges::any_of(plan.steps, [](const Step& step) {
    return !step.actions.empty() && std::ranges::any_of(step.resources, [](const ResourceId& id) {
      return catalog::find_row_kind(id.kind) != nullptr || id.kind == resources::kGlobalOptionsKind ||
             id.kind == resources::kProviderObjectsKind;
    });
  });
}

Desired without_expectations(Desired desired) {
  desired.rows.clear();
  for (auto& [name, workload] : desired.workloads) {
    workload.set_ips({});
    workload.dhcp = true;
  }
  // In this mode, no chassis counts as down because the configuration drains or removes its node.
  if (desired.dead.empty()) desired.sandbox = "copy";
  return desired;
}

namespace {

const Plan& asked_plan(const Planned& planned) {
  return planned.undeferred ? *planned.undeferred : planned.plan;
}

std::vector<Loss> unaccepted_losses(const Planned& planned) {
  std::vector<Loss> losses = planned.plan.losses;
  std::erase_if(losses, [&](const Loss& loss) {
    return loss.paths.empty() || is_accepted(planned.desired.options.allowed_losses, loss.subject);
  });
  return losses;
}

/// Fails the reports of the checks that need a loss, or one of whose connections changes.
Result<> add_breakages(const GuardedChange& change, const Desired& desired, Session& session,
                       std::vector<StepReport>& reports) {
  constexpr std::size_t kShown = 5;
  if (change.losses.empty() && (!change.is_by_connection || change.recorded.empty())) return {};
  KILN_TRY_ASSIGN(Breakages breakages, session.guard(desired, change));
  for (auto& [at, lines] : breakages) {
    if (const std::size_t total = lines.size(); total > kShown) {
      lines.resize(kShown);
      lines.push_back("and " + std::to_string(total - kShown) + " more");
    }
    reports[at].status = StepStatus::failed;
    reports[at].undecided = false;
    reports[at].text = join(lines, "\n");
  }
  return {};
}

/// True if a chassis gets other settings that a sandbox imitates.
bool changes_forwarding(const Plan& plan) {
  return std::ranges::any_of(plan.changes, [](const Change& change) {
    return change.verb == Verb::update && (change.touches("external_ids:ovn-encap-type") ||
                                           change.touches("external_ids:ovn-chassis-mac-mappings"));
  });
}

}  // namespace

Result<std::vector<StepReport>> results_before(const LiveRows& rows, const Desired& desired,
                                               const std::vector<std::size_t>& positions, Session& session) {
  if (positions.empty()) return std::vector<StepReport>();
  KILN_TRY_ASSIGN(std::vector<StepReport> reports, session.simulate(desired, positions, rows));
  if (std::ranges::count(reports, StepStatus::failed, &StepReport::status) == 0) return reports;
  KILN_TRY_ASSIGN(const std::vector<StepReport> plain,
                  session.simulate(without_expectations(desired), positions, rows));
  for (std::size_t at = 0; at < reports.size(); ++at)
    if (plain[at].status == StepStatus::done) reports[at] = plain[at];
  return reports;
}

bool needs_simulation(const Planned& planned) {
  const RunInput& desired = planned.desired;
  if (!desired.safety.guards_changes() || desired.checks.empty() || desired.options.destroys ||
      desired.options.scope.renewals || desired.mode() == Mode::chassis)
    return false;
  if (changes_networks(asked_plan(planned)) || changes_forwarding(asked_plan(planned)) ||
      !unaccepted_losses(planned).empty())
    return true;
  const CheckRecord record = CheckRecord::in(planned.facts, desired);
  // While the northbound database cannot be read, the hosts must remain repairable.
  return desired.options.scope.whole() && resources::global_ids(planned.facts) != nullptr &&
         std::ranges::any_of(desired.checks, [&](const CheckSpec& check) {
           return !record.checks.contains(digest_of_check(check));
         });
}

Result<std::vector<StepReport>> broken_checks(const Planned& planned, Session& session) {
  const RunInput& desired = planned.desired;
  KILN_TRY_ASSIGN(LiveRows live, read_live_rows(desired, session.seams(), session.limits()));
  // A database that the plan creates starts with this row.
  if (ovsdb::Table& global = live.tables["NB_Global"]; global.empty()) global[{}] = {};
  const LiveRows after{planner::tables_after(live.tables, asked_plan(planned)), live.release, live.southbound,
                       true};
  std::vector<std::size_t> all(desired.checks.size());
  std::iota(all.begin(), all.end(), 0);
  KILN_TRY_ASSIGN(std::vector<StepReport> reports, session.simulate(desired, all, after));

  const CheckRecord record = CheckRecord::in(planned.facts, desired);
  // The releases with the first defaults did not record their checks.
  const bool is_unrecorded =
      record.checks.empty() &&
      applied_defaults(read_run_records(global_key_in(planned.facts, desired, kRunsKey))) == kFirstDefaults;
  const auto is_recorded = [&](std::size_t at) {
    return is_unrecorded || record.checks.contains(digest_of_check(desired.checks[at]));
  };
  std::vector<std::size_t> known;
  for (const std::size_t at : all)
    if (reports[at].status != StepStatus::done && is_recorded(at)) known.push_back(at);
  KILN_TRY_ASSIGN(const std::vector<StepReport> before, results_before(live, desired, known, session));
  for (std::size_t at = 0; at < known.size(); ++at) {
    StepReport& report = reports[known[at]];
    const bool is_worse =
        before[at].status == StepStatus::done || (report.is_disproved() && !before[at].is_disproved());
    if (!is_worse) report.status = StepStatus::skipped;
  }
  GuardedChange change{
      .live = live,
      .planned = after,
      .losses = unaccepted_losses(planned),
      .is_by_connection = desired.safety.refuses_losses() && changes_networks(asked_plan(planned)),
      .released = desired.options.allowed_losses};
  for (const std::size_t at : all) {
    if (reports[at].status == StepStatus::failed) continue;
    change.open.insert(at);
    if (is_recorded(at)) change.recorded.insert(at);
    if (reports[at].status == StepStatus::skipped) change.failing.insert(at);
  }
  KILN_TRY(add_breakages(change, desired, session, reports));
  std::erase_if(reports, [](const StepReport& report) { return report.status == StepStatus::done; });
  return reports;
}

std::vector<std::string> take_unguarded(std::vector<StepReport>& checks) {
  std::vector<std::string> warnings;
  for (const StepReport& check : checks)
    if (check.status == StepStatus::skipped)
      warnings.push_back(
          "warning: this check does not pass on the live rows either, so it cannot guard the change: " +
          check.title);
  std::erase_if(checks, [](const StepReport& check) { return check.status == StepStatus::skipped; });
  return warnings;
}

}  // namespace kiln::engine
