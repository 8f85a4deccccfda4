#include "checks/run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "checks/packets/host_setup.h"
#include "checks/paths/dns_responder.h"
#include "checks/probes/check_plan.h"
#include "checks/probes/classes.h"
#include "checks/probes/expand.h"
#include "checks/testbed/adapt.h"
#include "model/finding.h"

namespace kiln::checks {
namespace {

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

/// A router answers ARP for a VIP only within the networks of its port.
void note_assumed_routes(const Network& network, CheckResult& check) {
  for (const auto& [probe, outcome] : check.probes)
    if (const Ip vip = probe.destination().ip;
        probe.from.is_outside && outcome.verdict == Verdict::allow &&
        !std::ranges::all_of(network.translations_of(vip), &Translation::is_nat) &&
        network.physical_owners(vip).empty())
      add_once(check.notes, "it assumes that the outside routes " + vip.text() +
                                " to the router, which does not answer ARP for it");
}

void note_path_mtu(CheckResult& check) {
  for (const auto& [probe, outcome] : check.probes)
    if (outcome.verdict == Verdict::allow && outcome.mtu != 0)
      add_once(check.notes,
               fmt::format("the packets are limited to an MTU of {}, which their senders know or are told",
                           outcome.mtu));
}

/// A denial fails in the placement where the connection works, so that is the one to show.
void show_working_placements(CheckResult& check) {
  for (auto& [probe, outcome] : check.probes)
    if (const auto working = outcome.working; working && !check.traffic.expects_allow()) {
      outcome = *working;
      outcome.verdict = Verdict::partial;
      judge_proviso(check.traffic, outcome);
    }
}

void note_entry_nodes(CheckResult& check) {
  const auto has_entry = [](const Placement& placement) { return !placement.entry_node.empty(); };
  for (const ProbeResult& result : check.probes)
    if (!check.is_expected(result) && std::ranges::any_of(result.outcome.placements, has_entry))
      add_once(check.notes,
               "the router runs on every node of the source's physical network, so a request may enter at "
               "any of them");
}

/// Without router advertisements, a guest does not ask for its IPv6 address.
void note_static_addresses(const Network& network, CheckResult& check) {
  for (const auto& [probe, outcome] : check.probes)
    for (const End* const end : {&probe.from, &probe.to}) {
      if (!end->ip.v6 || end->port.empty() || !check.traffic.expects_allow() ||
          outcome.verdict != Verdict::allow)
        continue;
      const Port& port = network.ports().at(end->port);
      const Switch& on = network.switches().at(port.on);
      if (on.routers.empty() && on.localnets.empty() && port.workload.empty())
        add_once(check.notes, "it assumes static IPv6 addresses on switch " + on.label +
                                  ", where no router advertises any");
    }
}

/// The variants of a probe count if the probe itself went as expected.
void add_results(std::span<Examination> results, const Forwarding& forwarding, CheckResult& check) {
  for (Examination& result : results) check.probes.push_back({result.probe, std::move(result.outcome)});
  judge_setup(check.probes, forwarding, check.notes);
  for (std::size_t at = 0; at < results.size(); ++at) {
    judge_proviso(check.traffic, check.probes[at].outcome);
    if (!check.is_expected(check.probes[at])) continue;
    add_once(check.problems, std::move(results[at].problem));
    for (ProbeResult& variant : results[at].variants)
      judge_proviso(check.traffic, check.probes.emplace_back(std::move(variant)).outcome);
  }
  for (const auto& [probe, outcome] : check.probes) {
    for (const Sent& sent : outcome.attempts) check.ports.insert(sent.receiver);
    for (const std::string& text : outcome.assumptions) add_once(check.notes, text);
  }
  note_one_way_traffic(check);
  note_outside_answers(check);
  note_assumed_routes(forwarding.network(), check);
  note_static_addresses(forwarding.network(), check);
  note_path_mtu(check);
  note_entry_nodes(check);
}

}  // namespace

void explain_dns_exemption(const Testbed& testbed, const Forwarding& forwarding, ProbeResult& result) {
  auto& [probe, outcome] = result;
  if (outcome.verdict == Verdict::deny || outcome.verdict == Verdict::unknown ||
      !needs_dns_exemption(probe, forwarding))
    return;
  outcome.reason += (outcome.reason.empty() ? "" : "; ") + dns_exemption(testbed.version());
  if (outcome.path) outcome.path->decided_by.reset();
}

void judge_proviso(const TrafficSpec& traffic, Outcome& outcome) {
  if (!outcome.proviso) return;
  if (outcome.verdict == Verdict::partial) outcome.reason += "; besides, " + outcome.proviso->reason;
  if (outcome.verdict != Verdict::allow) return;
  outcome.reason = outcome.proviso->reason;
  if (traffic.expects_allow()) outcome.verdict = Verdict::unknown;
}

std::size_t CheckResult::failures() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(probes, [&](const ProbeResult& result) { return !is_expected(result); }));
}

bool CheckResult::is_undecided() const {
  return !passed() && std::ranges::all_of(probes, [&](const ProbeResult& result) {
    return is_expected(result) || result.outcome.verdict == Verdict::unknown;
  });
}

namespace {

Result<std::vector<CheckResult>> run_plan(const std::vector<CheckSpec>& checks, CheckPlan& plan,
                                          Testbed& testbed, Explain explain) {
  Examiner examiner(testbed, plan.analysis(), plan.distinctions());
  KILN_TRY_ASSIGN(auto examined, plan.run(examiner));
  if (!plan.is_confirmed()) {
    KILN_TRY_ASSIGN(const std::unique_ptr<CheckPlan> whole, plan.with_every_pair(checks, testbed));
    return run_plan(checks, *whole, testbed, explain);
  }
  // The daemons complain about rows only once a port needs them.
  KILN_TRY(testbed.plug({}));
  const std::string unknown_gateway = unknown_gateway_chassis(testbed.network().model(), testbed.chassis());
  std::vector<CheckResult> results;
  std::size_t total = 0;
  for (std::size_t at = 0; at < checks.size(); ++at) {
    const Expansion& expansion = plan.expansion(at);
    CheckResult& check = results.emplace_back(CheckResult{traffic_of(checks[at]),
                                                          checks[at].places.self,
                                                          {},
                                                          expansion.connections,
                                                          expansion.problems,
                                                          expansion.notes,
                                                          expansion.ports,
                                                          expansion.is_resolved});
    if (!unknown_gateway.empty() && !check.traffic.expects_allow())
      check.problems.push_back("the gateway chassis `" + unknown_gateway +
                               "` is not a node, so kiln cannot know what it forwards");
    add_results(examined[at], plan.analysis().forwarding, check);
    show_working_placements(check);
    total += check.probes.size();
  }
  const bool explains_all =
      explain == Explain::all || (explain == Explain::all_if_few && total <= kFewProbes);
  std::vector<ProbeResult*> traced;
  for (CheckResult& check : results) {
    std::size_t failures = 0;
    for (ProbeResult& result : check.probes)
      if (explain != Explain::nothing &&
          (explains_all || (!check.is_expected(result) && ++failures <= kExplainedFailures)))
        traced.push_back(&result);
  }
  // The ports then move once for each seating.
  std::ranges::stable_sort(traced, {}, [](const ProbeResult* result) { return result->outcome.seats; });
  for (std::size_t at = 0; at < traced.size(); ++at) {
    testbed.progress()({fmt::format("tracing probe {} of {}", at + 1, traced.size()), at, traced.size()});
    KILN_TRY(examiner.explain(traced[at]->probe, traced[at]->outcome));
  }
  for (CheckResult& check : results)
    for (ProbeResult& result : check.probes)
      explain_dns_exemption(testbed, plan.analysis().forwarding, result);
  KILN_TRY(testbed.check());
  return results;
}

}  // namespace

Result<std::vector<CheckResult>> run_checks(const std::vector<CheckSpec>& checks, Testbed& testbed,
                                            Explain explain, std::unique_ptr<CheckPlan> plan,
                                            const Network* later) {
  KILN_TRY(testbed.start());
  if (!plan->is_for(testbed.network(), later)) {
    KILN_TRY_ASSIGN(plan, CheckPlan::make(checks, testbed, later));
  }
  return run_plan(checks, *plan, testbed, explain);
}

Result<std::vector<std::string>> changed_results(const std::vector<CheckSpec>& checks, Testbed& before,
                                                 std::vector<CheckResult> earlier,
                                                 const std::vector<CheckResult>& results) {
  // A check that fails now may have failed on a path that has not changed.
  std::vector<CheckSpec> doubtful;
  std::vector<std::size_t> positions;
  for (std::size_t at = 0; at < results.size(); ++at)
    if (earlier[at].passed() && !results[at].passed()) doubtful.push_back(checks[positions.emplace_back(at)]);
  if (!doubtful.empty()) {
    KILN_TRY_ASSIGN(const std::unique_ptr<CheckPlan> plan, CheckPlan::make(doubtful, before));
    KILN_TRY_ASSIGN(std::vector<CheckResult> whole, run_plan(doubtful, *plan, before, Explain::nothing));
    for (std::size_t at = 0; at < positions.size(); ++at) earlier[positions[at]] = std::move(whole[at]);
  }
  std::vector<std::string> lines;
  for (std::size_t at = 0; at < results.size(); ++at)
    if (earlier[at].is_resolved && earlier[at].passed() != results[at].passed())
      lines.push_back((results[at].passed() ? "now passes: " : "no longer passes: ") +
                      results[at].traffic.title());
  return lines;
}

std::string short_cause_text(const Outcome& outcome) {
  if (!outcome.path || !outcome.path->decided_by) return "";
  const Hop& hop = *outcome.path->decided_by;
  const char* const passing =
      outcome.verdict == Verdict::unknown ? "in the sandbox, it went through" : "allowed by";
  const char* const verb = outcome.reached == Reached::source_again    ? passing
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
  const bool is_fixed = outcome.placements.size() == 1 && !outcome.placements.front().text.empty();
  return word + (is_fixed ? " with " + outcome.placements.front().text : "") +
         (outcome.reason.empty() ? "" : ": " + outcome.reason);
}

std::string result_line(const ProbeResult& result) {
  const std::string cause = cause_text(result.outcome);
  return result.probe.text("->") + ": " + verdict_text(result.outcome) + (cause.empty() ? "" : "; " + cause);
}

}  // namespace kiln::checks
