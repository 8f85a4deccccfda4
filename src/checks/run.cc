#include "checks/run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "checks/adapt.h"
#include "checks/classes.h"
#include "checks/expand.h"
#include "checks/explain.h"
#include "checks/overlaps.h"
#include "checks/prober.h"
#include "checks/rules.h"
#include "checks/variants.h"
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

void add_once(std::vector<std::string>& texts, std::string text) {
  if (!text.empty() && std::ranges::find(texts, text) == texts.end()) texts.push_back(std::move(text));
}

/// A denial of all TCP, UDP and echo traffic reads as a denial of everything, which it is not.
void note_other_traffic(CheckResult& check, const Variants& variants, const Rules& rules) {
  const TrafficSpec& traffic = check.traffic;
  const std::vector<PortRange> all{{1, 65535}};
  if (traffic.expects_allow() || traffic.tcp != all || traffic.udp != all || !traffic.icmp) return;
  for (const ProbeResult& result : check.probes) {
    if (result.probe.service.protocol != Protocol::icmp) continue;
    if (const Rule* const rule = variants.allows_other_traffic(result.probe))
      add_once(check.notes,
               rules.text(*rule) + " may allow another protocol or ICMP type, which checks do not cover");
  }
}

/// Sends the probes of all checks that have no outcome yet. `done` has the number of the others in each
/// check.
Result<> send_probes(std::vector<CheckResult>& checks, const std::vector<std::size_t>& done, Prober& prober,
                     const Testbed& testbed) {
  std::vector<Probe> probes;
  for (std::size_t at = 0; at < checks.size(); ++at)
    for (const ProbeResult& result : std::span(checks[at].probes).subspan(done[at]))
      probes.push_back(result.probe);
  KILN_TRY_ASSIGN(std::vector<Outcome> outcomes, prober.run(probes, [&](std::size_t sent) {
    testbed.progress()(fmt::format("sent {} of {} probes", sent, probes.size()));
  }));
  std::size_t next = 0;
  for (std::size_t at = 0; at < checks.size(); ++at)
    for (ProbeResult& result : std::span(checks[at].probes).subspan(done[at])) {
      result.outcome = std::move(outcomes[next++]);
      judge_untranslated(checks[at].traffic, result.outcome);
    }
  return {};
}

/// Adds the variants of the probes that went as expected.
void add_variants(CheckResult& check, Variants& variants, const Rules& rules) {
  const bool expects_allow = check.traffic.expects_allow();
  std::vector<ProbeResult> added;
  for (const ProbeResult& result : check.probes) {
    if (!check.is_expected(result)) continue;
    const auto& [probe, outcome] = result;
    const Variation variation =
        expects_allow ? variants.of_allowed(probe, outcome) : variants.of_denied(probe, outcome);
    add_once(check.problems, variation.problem);
    for (const Probe& variant : variation.probes) {
      added.push_back({variant, {}});
      if (variant.header.source_port != 0 && backends_of(variant, rules.network()) > 1)
        add_once(check.problems,
                 fmt::format("{} depends on the source port, and from one source port kiln cannot reach "
                             "every backend of {}",
                             rules.text(*variation.cause), (probe.via ? probe.via->ip : probe.to.ip).text()));
    }
    if (check.probes.size() + added.size() <= kMostProbes) continue;
    check.problems.push_back(
        fmt::format("with other source ports and header fields it needs more than {} probes: split it into "
                    "smaller checks",
                    kMostProbes));
    return;
  }
  check.probes.insert(check.probes.end(), added.begin(), added.end());
}

/// Once a check has failed for many overlaps, further suspects are undecided without being traced.
Result<> judge_overlaps(CheckResult& check, const Overlaps& overlaps, Explainer& explainer,
                        const Progress& progress) {
  std::size_t found = 0;
  for (auto& [probe, outcome] : check.probes) {
    std::string suspicion = overlaps.suspect(probe, outcome);
    if (suspicion.empty()) continue;
    if (found < kExplainedFailures) {
      progress("looking for overlapping ACLs: " + probe.text("->"));
      KILN_TRY(overlaps.judge(probe, outcome, explainer));
      if (outcome.path) ++found;
    } else {
      outcome.verdict = Verdict::unknown;
      outcome.reason = std::move(suspicion);
      outcome.path.emplace();
    }
  }
  return {};
}

}  // namespace

std::size_t CheckResult::failures() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(probes, [&](const ProbeResult& result) { return !is_expected(result); }));
}

Result<std::vector<CheckResult>> run_checks(const std::vector<CheckSpec>& checks, Testbed& testbed,
                                            Explain explain) {
  const Distinctions distinctions({&testbed.network()});
  const std::string unknown_gateway = unknown_gateway_chassis(testbed.network().model(), testbed.chassis());
  std::vector<CheckResult> results;
  for (const CheckSpec& check : checks) {
    CheckResult& result = results.emplace_back(CheckResult{traffic_of(check), check.places.self});
    Expansion expansion = expand(result.traffic, testbed.network(), distinctions);
    result.connections = expansion.connections;
    result.problems = std::move(expansion.problems);
    result.notes = std::move(expansion.notes);
    if (!unknown_gateway.empty() && !result.traffic.expects_allow())
      result.problems.push_back("the gateway chassis `" + unknown_gateway +
                                "` is not a node, so kiln cannot know what it forwards");
    for (const Probe& probe : expansion.probes) result.probes.push_back({probe, {}});
  }
  Prober prober(testbed, distinctions.source_ports());
  std::vector<std::size_t> done(results.size());
  KILN_TRY(send_probes(results, done, prober, testbed));
  const Rules rules(testbed.network());
  Variants variants(rules);
  std::size_t total = 0;
  for (std::size_t at = 0; at < results.size(); ++at) {
    done[at] = results[at].probes.size();
    add_variants(results[at], variants, rules);
    total += results[at].probes.size();
  }
  if (total > std::reduce(done.begin(), done.end())) KILN_TRY(send_probes(results, done, prober, testbed));

  const bool explains_all =
      explain == Explain::all || (explain == Explain::all_if_few && total <= kFewProbes);
  const Overlaps overlaps(rules);
  Explainer explainer(testbed, prober, rules);
  std::size_t next = 0;
  for (CheckResult& check : results) {
    KILN_TRY(judge_overlaps(check, overlaps, explainer, testbed.progress()));
    std::size_t failures = 0;
    for (ProbeResult& result : check.probes) {
      ++next;
      if (!explains_all && (check.is_expected(result) || ++failures > kExplainedFailures)) continue;
      testbed.progress()(fmt::format("tracing probe {} of {}", next, total));
      if (!result.outcome.path) KILN_TRY(explainer.explain(result.probe, result.outcome));
      name_lost_gateways(testbed.failover(), testbed.network(), result.probe, result.outcome);
    }
    note_one_way_traffic(check);
    note_other_traffic(check, variants, rules);
  }
  KILN_TRY(testbed.check());
  return results;
}

Result<ProbeResult> trace(const std::string& from, const std::string& to, const Service& service,
                          Testbed& testbed) {
  KILN_TRY_ASSIGN(const Probe probe, single_probe(from, to, service, testbed.network()));
  Prober prober(testbed, Distinctions({&testbed.network()}).source_ports());
  KILN_TRY_ASSIGN(std::vector<Outcome> outcomes, prober.run({probe}, [](std::size_t) {}));
  Outcome& outcome = outcomes.front();
  judge_untranslated({}, outcome);
  const Rules rules(testbed.network());
  Explainer explainer(testbed, prober, rules);
  if (const Overlaps overlaps(rules); !overlaps.suspect(probe, outcome).empty())
    KILN_TRY(overlaps.judge(probe, outcome, explainer));
  if (!outcome.path) KILN_TRY(explainer.explain(probe, outcome));
  name_lost_gateways(testbed.failover(), testbed.network(), probe, outcome);
  return ProbeResult{probe, std::move(outcome)};
}

std::string short_cause_text(const Outcome& outcome) {
  if (!outcome.path || !outcome.path->decided_by) return "";
  const Hop& hop = *outcome.path->decided_by;
  const char* const verb = outcome.reached == Reached::source_again    ? "allowed by"
                           : hop.drops                                 ? "dropped by"
                           : outcome.reached == Reached::wrong_address ? "translated by"
                                                                       : "last seen at";
  return fmt::format("{} {}", verb, hop.title());
}

std::string cause_text(const Outcome& outcome) {
  if (!outcome.path || !outcome.path->decided_by) return "";
  const Hop& hop = *outcome.path->decided_by;
  return short_cause_text(outcome) + place_suffix(hop.place) + (hop.detail.empty() ? "" : ": " + hop.detail);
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
