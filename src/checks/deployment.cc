#include "checks/deployment.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/load_rows.h"
#include "checks/run.h"
#include "checks/testbed.h"
#include "checks/workloads.h"
#include "engine/proof/checks.h"
#include "model/silence.h"

namespace kiln::checks {
namespace {

constexpr std::size_t kShownFailures = 5;

void conclude(StepReport& report, std::vector<std::string> failures, std::size_t total) {
  report.status = total == 0 ? StepStatus::done : StepStatus::failed;
  failures.resize(std::min(failures.size(), kShownFailures));
  if (total > failures.size()) failures.push_back(fmt::format("and {} more", total - failures.size()));
  if (!report.text.empty()) failures.insert(failures.begin(), report.text);
  report.text = join(failures, "\n");
}

void conclude(StepReport& report, const CheckResult& check) {
  std::vector<std::string> failures;
  for (const std::string& problem : check.problems) failures.push_back("undecided: " + problem);
  for (const ProbeResult& result : check.probes) {
    if (check.is_expected(result) || failures.size() >= kShownFailures) continue;
    failures.push_back(result_line(result));
  }
  conclude(report, std::move(failures), check.problems.size() + check.failures());
}

Result<std::vector<CheckResult>> run_on_copy(const std::vector<CheckSpec>& checks, const Desired& desired,
                                             engine::Seams& seams, const engine::Limits& limits,
                                             const sandbox::Environment& environment) {
  KILN_TRY_ASSIGN(const LiveRows live, read_live_rows(desired, seams, limits));
  KILN_TRY_ASSIGN(const sandbox::Installation ovn, closest_installation(live.release, environment));
  KILN_TRY_ASSIGN(const auto testbed, Testbed::start({desired, &live, false}, {ovn, environment}));
  return run_checks(checks, *testbed, Explain::failures);
}

std::vector<HostName> nodes_of(const WorkloadCheck& check) {
  std::vector<HostName> nodes;
  for (const auto& [from, to] : check.pairs) nodes.insert(nodes.end(), {from->node, to->node});
  return nodes;
}

/// Returns false if real packets do not settle the check.
bool run_on_workloads(const WorkloadCheck& check, const std::map<HostName, std::string>& silent,
                      transport::Transport& transport, StepReport& report) {
  report.host = check.pairs.front().first->node;
  for (const HostName& node : nodes_of(check))
    if (const std::string why = why_not_looked_at(silent, node); !why.empty()) {
      conclude(report, {why}, 1);
      return true;
    }
  const Result<WorkloadResult> result = probe_workloads(check, transport);
  if (result && result->failures.empty() && !result->undecided.empty()) {
    report.text = "real packets cannot decide it, because " + result->undecided;
    return false;
  }
  const std::vector<std::string> failures = result ? result->failures : std::vector{result.error().text()};
  conclude(report, failures, failures.size());
  return true;
}

}  // namespace

Result<sandbox::Installation> closest_installation(const std::string& release,
                                                   const sandbox::Environment& environment) {
  Result<sandbox::Installation> exact = sandbox::find_installation(release, environment);
  return exact || release.empty() ? exact : sandbox::find_installation("", environment);
}

std::vector<StepReport> check_deployment(const RunInput& desired,
                                         const std::map<HostName, std::string>& silent, engine::Seams& seams,
                                         const engine::Limits& limits,
                                         const sandbox::Environment& environment) {
  const auto is_left_out = [&](const HostName& name) {
    const auto node = desired.nodes.find(name);
    return !desired.options.scope.has(name) || (node != desired.nodes.end() && node->second.drained());
  };
  const auto has_left_out_node = [&](const auto& pair) {
    return is_left_out(pair.first->node) || is_left_out(pair.second->node);
  };
  // Real sockets try only the target's own address, but a denial also covers the addresses that lead to it.
  const bool has_translations = !desired.rows_of(catalog::load_balancer()).empty() ||
                                std::ranges::any_of(desired.rows_of(catalog::nat()), [](const auto& rule) {
                                  return rule.second.text("type") != "snat";
                                });
  std::vector<StepReport> reports;
  std::vector<CheckSpec> for_copy;
  std::vector<std::size_t> their_reports;
  for (std::size_t at = 0; at < desired.checks.size(); ++at) {
    const CheckSpec& check = desired.checks[at];
    if (check.is_ping()) continue;
    std::optional<WorkloadCheck> real = between_workloads(check.traffic, desired);
    const std::size_t left_out = real ? std::erase_if(real->pairs, has_left_out_node) : 0;
    if (real && real->pairs.empty()) continue;
    StepReport& report = reports.emplace_back(
        StepReport{engine::id_of_check(at + 1), "", check.traffic.title(), StepStatus::failed, ""});
    const Duration start = seams.clock.monotonic();
    const bool is_settled = real && run_on_workloads(*real, silent, seams.transport, report);
    report.took = seams.clock.monotonic() - start;
    if (left_out > 0)
      report.title += " (without " + count_of(left_out, "pair", "pairs") + " on drained or excluded nodes)";
    const bool needs_copy =
        report.status == StepStatus::done && !check.traffic.expects_allow() && has_translations;
    if (is_settled && !needs_copy) continue;
    report.host = kController;
    report.title += " (on a sandbox copy of the northbound database)";
    for_copy.push_back(check);
    their_reports.push_back(reports.size() - 1);
  }
  if (for_copy.empty()) return reports;
  const Duration start = seams.clock.monotonic();
  const Result<std::vector<CheckResult>> results = run_on_copy(for_copy, desired, seams, limits, environment);
  for (std::size_t at = 0; at < for_copy.size(); ++at) {
    StepReport& report = reports[their_reports[at]];
    report.took += seams.clock.monotonic() - start;
    if (results)
      conclude(report, (*results)[at]);
    else
      conclude(report, {"undecided: " + results.error().text()}, 1);
  }
  return reports;
}

}  // namespace kiln::checks
