#include "engine/proof/checks.h"

#include <algorithm>
#include <set>

#include "catalog/catalog.h"
#include "engine/execution/gate_wait.h"
#include "model/silence.h"
#include "network/ports.h"

namespace kiln::engine {
namespace {

struct Check {
  std::string id;
  std::string title;
  Gate gate;
  std::string problem;  ///< not empty: it cannot be run
};

/// The address of the other workload, without its prefix length.
std::string target_address(const WorkloadSpec& from, const WorkloadSpec& to) {
  const std::string ip = ping_addresses(from, to).second;
  return ip.substr(0, ip.find('/'));
}

Check make_check(const Desired& desired, const CheckSpec& spec, std::size_t number, Duration deadline,
                 const std::map<HostName, std::string>& silent) {
  Check check{id_of_check(number), title_of_ping(spec), {}, {}};
  const auto from = desired.workloads.find(spec.from);
  const auto to = desired.workloads.find(spec.to);
  if (from == desired.workloads.end() || to == desired.workloads.end()) {
    check.problem = "there is no workload `" + (from == desired.workloads.end() ? spec.from : spec.to) + '`';
    return check;
  }
  const std::string target = target_address(from->second, to->second);
  if (target.empty()) check.problem = "workload `" + spec.to + "` has no `ip`";
  for (const HostName& node : {to->second.node, from->second.node})
    if (std::string why = why_not_looked_at(silent, node); !why.empty()) check.problem = std::move(why);
  check.gate = {from->second.node, PingAnswered{spec.from, target}, deadline};
  return check;
}

/// Of a part of the deployment only the checks between its nodes can be proven; what is on a node in
/// maintenance has no network.
bool can_pass(const RunInput& desired, const CheckSpec& check) {
  for (const std::string& end : {check.from, check.to}) {
    const auto workload = desired.workloads.find(end);
    if (workload == desired.workloads.end()) continue;
    const std::string& node = workload->second.node;
    const auto spec = desired.nodes.find(node);
    if (!desired.options.scope.has(node) || (spec != desired.nodes.end() && spec->second.drained()))
      return false;
  }
  return true;
}

StepReport prove_one(const Check& check, const Desired& desired, const resources::StoppedGuests& stopped,
                     const Means& means) {
  StepReport report{check.id, check.gate.host, check.title, StepStatus::failed, check.problem, {}};
  if (!check.problem.empty()) return report;
  skip_if_guest_stopped(desired, stopped, report);
  if (report.status == StepStatus::skipped) return report;
  const Duration start = means.clock.monotonic();
  means.announcer.say(check.gate.host, StepStarted{check.id});
  const Result<std::string> seen = wait_for(check.gate, check.id, means);
  report.took = means.clock.monotonic() - start;
  report.evidence = Evidence::hosts;
  report.status = seen ? StepStatus::done : StepStatus::failed;
  report.text = seen ? *seen : seen.error().text();
  if (seen)
    means.announcer.say(check.gate.host, StepDone{.step = check.id, .took = report.took});
  else
    means.announcer.say(check.gate.host, StepFailed{.step = check.id, .error = report.text});
  return report;
}

}  // namespace

std::string id_of_check(std::size_t number) {
  return "check/" + std::to_string(number);
}

std::string title_of_ping(const CheckSpec& check) {
  return check.traffic.name.empty() ? "ping " + check.from + " to " + check.to : check.traffic.name;
}

std::vector<StepReport> run_checks(const RunInput& desired, const Means& means, Runner& runner,
                                   Duration deadline, const std::map<HostName, std::string>& silent,
                                   const resources::StoppedGuests& stopped) {
  std::vector<Check> checks;
  for (std::size_t at = 0; at < desired.checks.size(); ++at)
    if (desired.checks[at].is_ping() && can_pass(desired, desired.checks[at]))
      checks.push_back(make_check(desired, desired.checks[at], at + 1, deadline, silent));
  std::vector<StepReport> reports(checks.size());
  for_each(runner, reports.size(), means.limits.parallel_hosts,
           [&](std::size_t at) { reports[at] = prove_one(checks[at], desired, stopped, means); });
  return reports;
}

void skip_if_guest_stopped(const Desired& desired, const resources::StoppedGuests& stopped,
                           StepReport& report) {
  const CheckSpec* check = stopped.empty() ? nullptr : check_of(desired, report.step);
  if (check == nullptr) return;
  for (const auto& [name, why] : stopped)
    if (check->from == name || check->to == name) return skip_for_guest(desired, name, why, report);
}

void skip_for_guest(const Desired& desired, const std::string& workload, const std::string& why,
                    StepReport& report) {
  report.status = StepStatus::skipped;
  report.evidence = Evidence::none;
  report.text = "workload " + workload + " is down: " + why;
  if (const RowSpec* port = desired.find(catalog::logical_switch_port(), desired.workloads.at(workload).port))
    if (const std::string mac = network::mac_of(*port); !mac.empty())
      report.text += "; its guest needs the MAC address " + mac;
}

std::vector<Probe> probes_of_checks(const Desired& desired) {
  std::set<Probe> probes;
  if (!std::ranges::all_of(desired.checks, &CheckSpec::is_ping))
    for (const auto& [name, workload] : desired.workloads) probes.insert({workload.node, HostLook{}});
  for (const CheckSpec& check : desired.checks)
    for (const std::string& end : {check.from, check.to})
      if (const auto workload = desired.workloads.find(end); workload != desired.workloads.end())
        probes.insert({workload->second.node, HostLook{}});
  return {probes.begin(), probes.end()};
}

const CheckSpec* check_of(const Desired& desired, const std::string& step) {
  for (std::size_t at = 0; at < desired.checks.size(); ++at)
    if (id_of_check(at + 1) == step) return &desired.checks[at];
  return nullptr;
}

}  // namespace kiln::engine
