#include "checks/trace.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "checks/probes/check_plan.h"
#include "checks/run.h"

namespace kiln::checks {
namespace {

CheckSpec check_for(const std::string& from, const std::string& to, const Service& service,
                    const char* expect) {
  CheckSpec check;
  TrafficSpec& traffic = check.traffic;
  traffic.from = {from};
  traffic.to = {to};
  traffic.expect = expect;
  traffic.icmp = service.protocol == Protocol::icmp;
  if (!traffic.icmp)
    (service.protocol == Protocol::tcp ? traffic.tcp : traffic.udp) = {{service.port, service.port}};
  return check;
}

}  // namespace

Result<Trace> trace(const std::string& from, const std::string& to, const Service& service,
                    std::optional<bool> v6, Testbed& testbed) {
  KILN_TRY_ASSIGN(
      const std::unique_ptr<CheckPlan> plan,
      CheckPlan::make({check_for(from, to, service, "allow"), check_for(from, to, service, "deny")},
                      testbed));
  KILN_TRY_ASSIGN(const Probe first,
                  single_probe(from, to, service, v6, plan->analysis().forwarding, plan->distinctions()));
  std::vector<Probe> probes{first};
  const auto add_probes_of = [&](std::size_t check) {
    for (Probe& probe : plan->probes_of(check))
      if (probe.from.ip.v6 == v6.value_or(probe.from.ip.v6) && std::ranges::count(probes, probe) == 0)
        probes.push_back(std::move(probe));
    return probes.size();
  };
  const std::size_t expected_to_work = add_probes_of(0);
  add_probes_of(1);
  Examiner examiner(testbed, plan->analysis(), plan->distinctions());
  KILN_TRY_ASSIGN(std::vector<Outcome> outcomes, examiner.decide(probes));
  Trace result;
  for (std::size_t at = 0; at < probes.size(); ++at) {
    Outcome& outcome = outcomes[at];
    judge_proviso({}, outcome);
    // Nobody expects a connection to work between link-local addresses, or through every translation.
    if (at > 0 && (outcome.verdict == result.outcome.verdict ||
                   (at >= expected_to_work && outcome.verdict == Verdict::deny)))
      continue;
    KILN_TRY(examiner.explain(probes[at], outcome));
    ProbeResult& shown = at == 0 ? result : result.others.emplace_back();
    shown = {probes[at], std::move(outcome)};
    explain_dns_exemption(testbed, plan->analysis().forwarding, shown);
    if (at > 0 || !result.outcome.working) continue;
    ProbeResult& working = result.others.emplace_back(ProbeResult{first, *result.outcome.working});
    judge_proviso({}, working.outcome);
    KILN_TRY(examiner.explain(first, working.outcome));
  }
  return result;
}

}  // namespace kiln::checks
