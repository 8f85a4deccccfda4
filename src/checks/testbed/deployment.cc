#include "checks/testbed/deployment.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/compare/changed_paths.h"
#include "checks/packets/monitors.h"
#include "checks/paths/earlier_rows.h"
#include "checks/probes/check_plan.h"
#include "checks/probes/expand.h"
#include "checks/run.h"
#include "checks/testbed/load_rows.h"
#include "checks/testbed/testbed.h"
#include "checks/workloads.h"
#include "engine/checking/check_record.h"
#include "engine/proof/checks.h"
#include "model/silence.h"
#include "network/ports.h"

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
  for (const GapInEarlierRows& gap : kGapsInEarlierRows)
    if (std::ranges::count(check.notes, gap.note) > 0) {
      report.text += fmt::format("{}{}", report.text.empty() ? "" : "\n", gap.note);
      report.is_partial = true;
    }
  conclude(report, std::move(failures), check.problems.size() + check.failures());
  report.evidence = Evidence::sandbox;
  report.undecided = check.is_undecided();
}

bool is_same_network(const Network& one, const Network& other) {
  const auto is_same_port = [](const auto& port, const auto& same) {
    return port.first == same.first && port.second.workload == same.second.workload &&
           port.second.has_same_host(same.second);
  };
  return have_same_rows(one.tables(), other.tables()) && !have_other_chassis({&one, &other}, {}) &&
         std::ranges::equal(one.ports(), other.ports(), is_same_port);
}

/// Takes the results from `passed` if it has them all, and otherwise replaces it.
Result<std::vector<CheckResult>> run_on_copy(const Desired& desired,
                                             const std::vector<std::size_t>& positions, const LiveRows& rows,
                                             const sandbox::Environment& environment, PassedChecks& passed) {
  KILN_TRY_ASSIGN(
      const sandbox::Installation ovn,
      closest_installation(rows.release.empty() ? desired.packages.ovn : rows.release, environment));
  KILN_TRY_ASSIGN(const auto testbed, Testbed::prepare({desired, &rows, false}, {ovn, environment}));
  std::vector<CheckSpec> checks;
  std::vector<CheckResult> results;
  for (const std::size_t at : positions)
    if (const auto known =
            passed.results.find(engine::digest_of_check(checks.emplace_back(desired.checks[at])));
        known != passed.results.end())
      results.push_back(known->second);
  if (passed.network && results.size() == checks.size() && passed.version == ovn.version &&
      is_same_network(*passed.network, testbed->network()))
    return results;
  passed = {};
  KILN_TRY_ASSIGN(std::unique_ptr<CheckPlan> plan, CheckPlan::make(checks, *testbed));
  KILN_TRY_ASSIGN(results, run_checks(checks, *testbed, Explain::failures, std::move(plan)));
  passed = {testbed->shared_network(), ovn.version, {}};
  for (std::size_t at = 0; at < checks.size(); ++at)
    if (results[at].passed()) passed.results.emplace(engine::digest_of_check(checks[at]), results[at]);
  return results;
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
  if (result) report.evidence = Evidence::hosts;
  report.undecided = result && !failures.empty() && !result->is_disproved;
  return true;
}

/// A check that runs on the copy.
struct Copied {
  enum class Purpose {
    verdict,
    confirmation,  ///< real sockets try only one address of each workload
    explanation,   ///< of a failure on the hosts
  };
  std::size_t position = 0;
  std::size_t report = 0;
  Purpose purpose = Purpose::verdict;
};

/// In a sandbox copy every guest runs. A failure there is one of the rules, so it stands.
void judge_guests(const CheckResult& check, const Desired& desired, const engine::Unavailable& unavailable,
                  StepReport& report) {
  if (report.status != StepStatus::done || !check.traffic.expects_allow()) return;
  std::vector<std::string> assumed;
  for (const auto& [name, workload] : desired.workloads) {
    if (!check.ports.contains(workload.port) || workload.has_namespace()) continue;
    if (unavailable.guests.contains(name))
      return engine::skip_for_guest(desired, name, unavailable.guests.at(name), report);
    const RowSpec* const port = desired.find(catalog::logical_switch_port(), workload.port);
    if (port != nullptr && !network::mac_of(*port).empty() && assumed.size() < kShownFailures)
      assumed.push_back(name + " needs the MAC address " + network::mac_of(*port));
  }
  if (!assumed.empty())
    report.text +=
        (report.text.empty() ? "" : "\n") + std::string("the guests were simulated: ") + join(assumed, ", ");
}

/// In the copy every backend has its service. An apply skips a check whose VIP has none, as for a stopped
/// guest.
void judge_backends(const CheckResult& check, const Network& network, const ovsdb::Tables& southbound,
                    StepReport& report) {
  if (report.status != StepStatus::done || !check.traffic.expects_allow()) return;
  std::set<std::tuple<std::string, Via, bool>> offline;  // a port, its address, and whether that is of UDP
  for (const auto& [uuid, row] : table_in(southbound, "Service_Monitor"))
    if (const std::string status = text_in(row, "status"); !status.empty() && status != "online")
      offline.emplace(text_in(row, "logical_port"), backend_of(row, network).destination,
                      text_in(row, "protocol") == "udp");
  for (const auto& [probe, outcome] : check.probes)
    for (const Translation* const vip : network.translations_of(
             probe.destination().ip, {probe.service.protocol, probe.destination().port})) {
      const auto is_offline = [&](const Via& backend) {
        const std::string& mapping = vip->row->entry("ip-port-mappings", backend.host());
        return offline.contains(
            {network::read_backend_mapping(mapping).port, backend, vip->protocol == Protocol::udp});
      };
      if (!vip->has_health_check(network.model())) continue;
      if (!southbound.contains("Service_Monitor"))
        report.text = "it assumes live backends, because the southbound database was not read";
      if (!std::ranges::all_of(vip->inner, is_offline)) continue;
      report.status = StepStatus::skipped;
      report.evidence = Evidence::none;
      report.text = fmt::format("VIP {} has no live backend: all fail their health checks; see `kiln doctor`",
                                vip->name);
      return;
    }
}

void add_cause(const CheckResult& check, StepReport& report) {
  const auto failed = std::ranges::find_if(
      check.probes, [&](const ProbeResult& result) { return !check.is_expected(result); });
  if (failed != check.probes.end())
    report.text += "\non a sandbox copy: " + result_line(*failed);
  else if (check.passed())
    report.text +=
        "\nit passes on a sandbox copy of the rows, so the cause is on the hosts: run `kiln doctor`";
}

void take_result(const Copied& copied, const Result<const CheckResult*>& result, const Desired& desired,
                 const engine::Unavailable& unavailable, StepReport& report) {
  if (copied.purpose == Copied::Purpose::explanation) {
    if (result) add_cause(**result, report);
    return;
  }
  if (copied.purpose == Copied::Purpose::confirmation &&
      (!result || (*result)->passed() || (*result)->is_undecided()))
    return;
  report.host = kController;
  report.title += " (on a sandbox copy of the northbound database)";
  if (!result) {
    report.evidence = Evidence::none;
    return conclude(report, {"undecided: " + result.error().text()}, 1);
  }
  conclude(report, **result);
  judge_guests(**result, desired, unavailable, report);
}

}  // namespace

Result<sandbox::Installation> closest_installation(const std::string& release,
                                                   const sandbox::Environment& environment) {
  Result<sandbox::Installation> exact = sandbox::find_installation(release, environment);
  return exact || release.empty() ? exact : sandbox::find_installation("", environment);
}

void check_deployment(const RunInput& desired, const engine::Unavailable& unavailable, engine::Seams& seams,
                      const engine::Limits& limits, const sandbox::Environment& environment,
                      PassedChecks passed, std::vector<StepReport>& reports) {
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
  std::vector<Copied> for_copy;
  for (std::size_t at = 0; at < reports.size(); ++at)
    if (reports[at].is_disproved())
      for_copy.push_back(
          {static_cast<std::size_t>(engine::check_of(desired, reports[at].step) - desired.checks.data()), at,
           Copied::Purpose::explanation});
  for (std::size_t at = 0; at < desired.checks.size(); ++at) {
    const CheckSpec& check = desired.checks[at];
    if (check.is_ping()) continue;
    std::optional<WorkloadCheck> real = between_workloads(check.traffic, desired);
    const std::size_t left_out = real ? std::erase_if(real->pairs, has_left_out_node) : 0;
    if (real && real->pairs.empty()) continue;
    StepReport& report = reports.emplace_back(
        StepReport{engine::id_of_check(at + 1), "", check.traffic.title(), StepStatus::failed, ""});
    const Duration start = seams.clock.monotonic();
    const bool is_settled = real && run_on_workloads(*real, unavailable.nodes, seams.transport, report);
    report.took = seams.clock.monotonic() - start;
    if (left_out > 0)
      report.title += " (without " + count_of(left_out, "pair", "pairs") + " on drained or excluded nodes)";
    const bool has_passed = report.status == StepStatus::done;
    if (!is_settled || (has_passed && !check.traffic.expects_allow() && has_translations))
      for_copy.push_back({at, reports.size() - 1, Copied::Purpose::verdict});
    else if (report.is_disproved() || (has_passed && left_out == 0))
      for_copy.push_back({at, reports.size() - 1,
                          has_passed ? Copied::Purpose::confirmation : Copied::Purpose::explanation});
  }
  if (for_copy.empty()) return;
  std::vector<std::size_t> positions;
  for (const Copied& copied : for_copy) positions.push_back(copied.position);
  const Duration start = seams.clock.monotonic();
  LiveRows live;
  const auto run = [&]() -> Result<std::vector<CheckResult>> {
    KILN_TRY(closest_installation("", environment));
    KILN_TRY_ASSIGN(live, engine::read_live_rows(desired, seams, limits));
    return run_on_copy(desired, positions, live, environment, passed);
  };
  const Result<std::vector<CheckResult>> results = run();
  for (std::size_t at = 0; at < for_copy.size(); ++at) {
    StepReport& report = reports[for_copy[at].report];
    if (for_copy[at].purpose == Copied::Purpose::verdict) report.took += seams.clock.monotonic() - start;
    take_result(for_copy[at],
                results ? Result<const CheckResult*>(&(*results)[at]) : std::unexpected(results.error()),
                desired, unavailable, report);
    if (results && for_copy[at].purpose == Copied::Purpose::verdict)
      judge_backends((*results)[at], *passed.network, live.southbound, report);
  }
}

Result<std::vector<StepReport>> check_copy(const Desired& desired, const std::vector<std::size_t>& positions,
                                           const engine::LiveRows& rows,
                                           const sandbox::Environment& environment, PassedChecks& passed) {
  KILN_TRY_ASSIGN(const std::vector<CheckResult> results,
                  run_on_copy(desired, positions, rows, environment, passed));
  std::vector<StepReport> reports;
  for (std::size_t at = 0; at < positions.size(); ++at)
    conclude(reports.emplace_back(StepReport{engine::id_of_check(positions[at] + 1), kController,
                                             results[at].traffic.title(), StepStatus::failed, ""}),
             results[at]);
  return reports;
}

}  // namespace kiln::checks
