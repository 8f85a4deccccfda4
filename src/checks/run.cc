#include "checks/run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "checks/adapt.h"
#include "checks/classes.h"
#include "checks/expand.h"
#include "checks/explain.h"
#include "checks/prober.h"
#include "model/trouble.h"

namespace kiln::checks {
namespace {

constexpr const char* kUntranslated =
    "the request left OVN with a private source address, so a reply needs SNAT or a route outside of OVN";

/// For a check that expects `allow`, the simulated outside host must not stand in for missing SNAT.
void judge_untranslated(const TrafficSpec& traffic, Outcome& outcome) {
  if (!outcome.untranslated || outcome.verdict != Verdict::allow) return;
  outcome.reason = kUntranslated;
  if (traffic.expects_allow()) outcome.verdict = Verdict::unknown;
}

void note_one_way_traffic(CheckResult& check) {
  const auto is_one_way = [](const ProbeResult& result) {
    return result.outcome.verdict == Verdict::deny && result.outcome.reached >= Reached::target;
  };
  const auto first = std::ranges::find_if(check.probes, is_one_way);
  if (check.traffic.expects_allow() || first == check.probes.end()) return;
  check.notes.push_back(fmt::format(
      "in {}, the request arrives and only the reply fails; for example {}",
      count_of(static_cast<std::size_t>(std::ranges::count_if(check.probes, is_one_way)), "probe", "probes"),
      first->probe.text("->")));
}

}  // namespace

std::size_t CheckResult::failures() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(probes, [&](const ProbeResult& result) { return !is_expected(result); }));
}

Result<std::vector<CheckResult>> run_checks(const std::vector<CheckSpec>& checks, Testbed& testbed,
                                            Explain explain) {
  const Distinctions distinctions({&testbed.network()});
  const std::string unknown_gateway = unknown_gateway_chassis(testbed.network().tables(), testbed.chassis());
  std::vector<CheckResult> results;
  std::vector<Probe> probes;
  for (const CheckSpec& check : checks) {
    CheckResult& result = results.emplace_back(CheckResult{traffic_of(check), check.places.self});
    Expansion expansion = expand(result.traffic, testbed.network(), distinctions);
    result.connections = expansion.connections;
    result.problems = std::move(expansion.problems);
    result.notes = std::move(expansion.notes);
    if (!unknown_gateway.empty() && !result.traffic.expects_allow())
      result.problems.push_back("the gateway chassis `" + unknown_gateway +
                                "` is not a node, so kiln cannot know what it forwards");
    for (const Probe& probe : expansion.probes) result.probes.push_back({probes.emplace_back(probe), {}});
  }
  Prober prober(testbed, distinctions.source_ports());
  KILN_TRY_ASSIGN(std::vector<Outcome> outcomes, prober.run(probes, [&](std::size_t done) {
    testbed.progress()(fmt::format("sent {} of {} probes", done, probes.size()));
  }));
  const bool explains_all =
      explain == Explain::all || (explain == Explain::all_if_few && probes.size() <= kFewProbes);
  Explainer explainer(testbed, prober);
  std::size_t next = 0;
  for (CheckResult& check : results) {
    std::size_t failures = 0;
    for (ProbeResult& result : check.probes) {
      result.outcome = std::move(outcomes[next++]);
      judge_untranslated(check.traffic, result.outcome);
      if (!explains_all && (check.is_expected(result) || ++failures > kExplainedFailures)) continue;
      testbed.progress()(fmt::format("tracing probe {} of {}", next, probes.size()));
      KILN_TRY(explainer.explain(result.probe, result.outcome));
      name_lost_gateways(testbed.failover(), testbed.network(), result.probe, result.outcome);
    }
    note_one_way_traffic(check);
  }
  KILN_TRY(testbed.check());
  return results;
}

Result<ProbeResult> trace(const std::string& from, const std::string& to, const Service& service,
                          Testbed& testbed) {
  KILN_TRY_ASSIGN(const Probe probe, single_probe(from, to, service, testbed.network()));
  Prober prober(testbed, Distinctions({&testbed.network()}).source_ports());
  KILN_TRY_ASSIGN(std::vector<Outcome> outcomes, prober.run({probe}, [](std::size_t) {}));
  judge_untranslated({}, outcomes.front());
  KILN_TRY(Explainer(testbed, prober).explain(probe, outcomes.front()));
  name_lost_gateways(testbed.failover(), testbed.network(), probe, outcomes.front());
  return ProbeResult{probe, std::move(outcomes.front())};
}

std::string cause_text(const Outcome& outcome) {
  if (!outcome.path || !outcome.path->decided_by) return "";
  const Hop& hop = *outcome.path->decided_by;
  const char* const verb = outcome.reached == Reached::source_again    ? "allowed by"
                           : hop.drops                                 ? "dropped by"
                           : outcome.reached == Reached::wrong_address ? "translated by"
                                                                       : "last seen at";
  return fmt::format("{} {} {}{}{}", verb, hop.kind, hop.name, place_suffix(hop.place),
                     hop.detail.empty() ? "" : ": " + hop.detail);
}

std::string verdict_text(const Outcome& outcome) {
  const char* const word = outcome.verdict == Verdict::allow     ? "allowed"
                           : outcome.verdict == Verdict::deny    ? "denied"
                           : outcome.verdict == Verdict::partial ? "partly allowed"
                                                                 : "undecided";
  return word + (outcome.reason.empty() ? "" : ": " + outcome.reason);
}

std::string result_line(const ProbeResult& result) {
  const std::string cause = cause_text(result.outcome);
  return result.probe.text("->") + ": " + verdict_text(result.outcome) + (cause.empty() ? "" : "; " + cause);
}

}  // namespace kiln::checks
