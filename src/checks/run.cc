#include "checks/run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "checks/adapt.h"
#include "checks/classes.h"
#include "checks/expand.h"
#include "checks/host_setup.h"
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
    for (const Rule* const rule : variants.on_other_traffic(result.probe))
      if (rule->table == "ACL" && rule->effect == Rule::Effect::allows)
        add_once(check.notes,
                 rules.text(*rule) + " may allow another protocol or ICMP type, which checks do not cover");
  }
}

/// An address that was meant to be a VIP or a floating IP is an outside address once that is gone.
void note_outside_answers(CheckResult& check) {
  std::vector<std::string> addresses;
  for (const auto& [probe, outcome] : check.probes)
    if (probe.to.is_outside && probe.exchange == Exchange::connection && outcome.verdict == Verdict::allow &&
        std::ranges::any_of(check.traffic.to,
                            [&](const std::string& text) { return Ip::parse(text) == probe.to.ip; }))
      add_once(addresses, probe.to.ip.text());
  if (!addresses.empty())
    check.notes.push_back("the simulated outside answered for " + join(addresses, ", "));
}

void note_path_mtu(CheckResult& check) {
  for (const auto& [probe, outcome] : check.probes)
    if (outcome.verdict == Verdict::allow && outcome.mtu != 0)
      add_once(check.notes,
               fmt::format("the packets are limited to an MTU of {}, which their senders know or are told",
                           outcome.mtu));
}

/// The variants of a probe count if the probe itself went as expected.
void add_results(std::span<Examination> results, const Examiner& examiner, CheckResult& check) {
  for (Examination& result : results) check.probes.push_back({result.probe, std::move(result.outcome)});
  judge_setup(check.probes, examiner.forwarding(), check.notes);
  for (std::size_t at = 0; at < results.size(); ++at) {
    judge_untranslated(check.traffic, check.probes[at].outcome);
    if (!check.is_expected(check.probes[at])) continue;
    add_once(check.problems, std::move(results[at].problem));
    std::ranges::move(results[at].variants, std::back_inserter(check.probes));
  }
  for (const auto& [probe, outcome] : check.probes)
    for (const Sent& sent : outcome.attempts) check.ports.insert(sent.receiver);
  note_one_way_traffic(check);
  note_outside_answers(check);
  note_path_mtu(check);
  note_other_traffic(check, examiner.variants(), examiner.forwarding().rules());
}

}  // namespace

std::size_t CheckResult::failures() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(probes, [&](const ProbeResult& result) { return !is_expected(result); }));
}

bool CheckResult::is_undecided() const {
  return !passed() && std::ranges::all_of(probes, [&](const ProbeResult& result) {
    return is_expected(result) || result.outcome.verdict == Verdict::unknown;
  });
}

Result<std::vector<CheckResult>> run_checks(const std::vector<CheckSpec>& checks, Testbed& testbed,
                                            Explain explain) {
  const Distinctions distinctions({&testbed.network()});
  Examiner examiner(testbed, distinctions.source_ports());
  const std::string unknown_gateway = unknown_gateway_chassis(testbed.network().model(), testbed.chassis());
  std::vector<CheckResult> results;
  std::vector<Probe> probes;
  std::vector<std::size_t> counts;
  for (const CheckSpec& check : checks) {
    const TrafficSpec traffic = traffic_of(check);
    Expansion expansion = expand(traffic, examiner.forwarding(), distinctions);
    if (!unknown_gateway.empty() && !traffic.expects_allow())
      expansion.problems.push_back("the gateway chassis `" + unknown_gateway +
                                   "` is not a node, so kiln cannot know what it forwards");
    results.push_back({traffic,
                       check.places.self,
                       {},
                       expansion.connections,
                       std::move(expansion.problems),
                       std::move(expansion.notes),
                       std::move(expansion.ports),
                       expansion.is_resolved});
    counts.push_back(expansion.probes.size());
    std::ranges::move(expansion.probes, std::back_inserter(probes));
  }
  KILN_TRY_ASSIGN(std::vector<Examination> examined, examiner.decide_with_variants(probes));
  std::size_t first = 0;
  std::size_t total = 0;
  for (std::size_t at = 0; at < results.size(); first += counts[at++]) {
    add_results(std::span(examined).subspan(first, counts[at]), examiner, results[at]);
    total += results[at].probes.size();
  }
  const bool explains_all =
      explain == Explain::all || (explain == Explain::all_if_few && total <= kFewProbes);
  std::size_t next = 0;
  for (CheckResult& check : results) {
    std::size_t failures = 0;
    for (ProbeResult& result : check.probes) {
      ++next;
      if (explain == Explain::nothing ||
          (!explains_all && (check.is_expected(result) || ++failures > kExplainedFailures)))
        continue;
      testbed.progress()(fmt::format("tracing probe {} of {}", next, total));
      KILN_TRY(examiner.explain(result.probe, result.outcome));
    }
  }
  KILN_TRY(testbed.check());
  return results;
}

std::vector<std::string> changed_results(const std::vector<CheckResult>& before,
                                         const std::vector<CheckResult>& after) {
  std::vector<std::string> lines;
  for (std::size_t at = 0; at < after.size(); ++at)
    if (before[at].is_resolved && before[at].passed() != after[at].passed())
      lines.push_back((after[at].passed() ? "now passes: " : "no longer passes: ") +
                      after[at].traffic.title());
  return lines;
}

Result<ProbeResult> trace(const std::string& from, const std::string& to, const Service& service,
                          Testbed& testbed) {
  Examiner examiner(testbed, Distinctions({&testbed.network()}).source_ports());
  KILN_TRY_ASSIGN(const Probe probe, single_probe(from, to, service, examiner.forwarding()));
  KILN_TRY_ASSIGN(std::vector<Outcome> outcomes, examiner.decide({probe}));
  Outcome& outcome = outcomes.front();
  judge_untranslated({}, outcome);
  KILN_TRY(examiner.explain(probe, outcome));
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
