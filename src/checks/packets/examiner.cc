#include "checks/packets/examiner.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checks/paths/failover.h"
#include "checks/probes/limits.h"

namespace kiln::checks {
namespace {

/// Once so many probes have met one overlap, further suspects are undecided without a trace.
constexpr std::size_t kMostTracedOverlaps = 200;

bool is_witness(const Outcome& traced) {
  if (!traced.path || !traced.path->decided_by) return false;
  const Hop& hop = *traced.path->decided_by;
  return hop.drops || (traced.reached == Reached::wrong_address &&
                       (hop.kind.ends_with("NAT rule") || hop.kind.ends_with("load balancer")));
}

}  // namespace

Examiner::Examiner(Testbed& testbed, Analysis& analysis, const Distinctions& distinctions)
    : testbed_(testbed),
      forwarding_(analysis.forwarding),
      prober_(testbed, forwarding_, analysis.unsupported, distinctions.source_ports()),
      explainer_(testbed, prober_, forwarding_),
      everywhere_(testbed, analysis, distinctions),
      variants_(analysis.variants),
      overlaps_(analysis.overlaps) {}

bool Examiner::passes_lost_gateway(const Probe& probe) const {
  return std::ranges::any_of(forwarding_.request_of(probe).datapaths,
                             [&](const Uuid& uuid) { return testbed_.lacks_gateway(uuid); });
}

/// The rows may leave a way open for some source ports, and close it for the one that was used.
bool Examiner::is_closed_for(Probe probe, const Sent& sent) const {
  if (sent.reached >= Reached::target || probe.header.source_port != 0 ||
      probe.service.protocol == Protocol::icmp)
    return false;
  probe.header.source_port = sent.source_port;
  const Course course = forwarding_.follow(probe).at(sent.first_hop);
  return course.open.empty() && !course.is_cut_short;
}

Result<> Examiner::find_witness(const Probe& probe, Outcome& outcome) {
  for (const Sent& sent : std::exchange(outcome.unexplained, {})) {
    const auto pair =
        std::tuple(probe.from, probe.to, probe.destination().ip, sent.first_hop, sent.entry, sent.reached);
    if (dead_ends_.contains(pair) || probe.exchange != Exchange::connection || passes_lost_gateway(probe) ||
        is_closed_for(probe, sent))
      continue;
    testbed_.progress()("tracing " + probe.text("->"));
    Outcome traced = outcome;
    static_cast<Sent&>(traced) = sent;
    KILN_TRY(explainer_.explain(probe, traced));
    // The trace got through, so the network had not yet settled.
    if (traced.verdict == Verdict::unknown) {
      KILN_TRY_ASSIGN(std::vector<Outcome> again, prober_.run({probe}, [](std::size_t) {}));
      if (again.front().verdict == Verdict::allow) traced = std::move(again.front());
    }
    if (!is_witness(traced) && traced.verdict == Verdict::deny && probe.size > 0) {
      Probe small = probe;
      small.size = 0;
      KILN_TRY_ASSIGN(const std::vector<Outcome> without_size, prober_.run({small}, [](std::size_t) {}));
      if (without_size.front().verdict == Verdict::allow) {
        outcome.reason = fmt::format(
            "small packets arrive, but one of {} bytes is lost, and no ICMP error reaches its sender",
            probe.size);
        outcome.path.emplace();
        return {};
      }
    }
    if (!is_witness(traced) && traced.verdict == Verdict::deny) {
      traced.verdict = Verdict::unknown;
      traced.reason += ", also when it was repeated, and no rule, route or port security explains that";
    }
    if (traced.verdict == Verdict::unknown) traced.cause_of_doubt = "an unexplained loss";
    if (traced.verdict != Verdict::deny) {
      outcome = std::move(traced);
      return {};
    }
    const Hop cause = traced.path.value_or(Path{}).decided_by.value_or(Hop{});
    if (cause.kind.ends_with("router") || cause.kind.ends_with("port")) dead_ends_.insert(pair);
    if (sent.source_port == outcome.source_port && sent.ttl == outcome.ttl &&
        sent.first_hop == outcome.first_hop)
      outcome.path = std::move(traced.path);
  }
  return {};
}

Result<std::vector<Outcome>> Examiner::decide(const std::vector<Probe>& probes) {
  return everywhere_.decide(probes, [this](const std::vector<Probe>& some) { return decide_in_place(some); });
}

Result<std::vector<Outcome>> Examiner::decide_in_place(const std::vector<Probe>& probes) {
  dead_ends_.clear();
  KILN_TRY_ASSIGN(std::vector<Outcome> outcomes, prober_.run(probes, [&](std::size_t sent) {
    testbed_.progress()({fmt::format("sent {} of {} probes", sent, probes.size()), sent, probes.size()});
  }));
  for (std::size_t at = 0; at < probes.size(); ++at) {
    Outcome& outcome = outcomes[at];
    // The limit also holds for the traces of lost probes. These can change the outcome, and so the suspicion.
    if (!outcome.unexplained.empty() &&
        overlaps_found_[overlaps_.suspect(probes[at], outcome)] < kMostTracedOverlaps)
      KILN_TRY(find_witness(probes[at], outcome));
    const std::string suspicion = overlaps_.suspect(probes[at], outcome);
    if (suspicion.empty()) continue;
    if (std::size_t& found = overlaps_found_[suspicion]; found < kMostTracedOverlaps) {
      testbed_.progress()("looking for overlapping rules: " + probes[at].text("->"));
      KILN_TRY(overlaps_.judge(probes[at], suspicion, outcome, explainer_));
      found += outcome.verdict == Verdict::unknown ? 1 : 0;
    } else {
      outcome.leave_undecided(suspicion);
      outcome.path.emplace();
    }
  }
  for (Outcome& outcome : outcomes)
    if (outcome.verdict == Verdict::deny) outcome.attempts = std::vector<Sent>();
  KILN_TRY(prober_.release_claims());
  return outcomes;
}

Result<std::vector<Examination>> Examiner::decide_with_variants(
    const std::vector<Probe>& probes, const std::map<std::size_t, std::vector<Probe>>& evasions) {
  KILN_TRY_ASSIGN(std::vector<Outcome> outcomes, decide(probes));
  std::vector<Examination> results;
  results.reserve(probes.size());
  std::vector<Probe> varied;
  for (std::size_t at = 0; at < probes.size(); ++at) {
    Examination& result = results.emplace_back(Examination{{probes[at], std::move(outcomes[at])}});
    const Verdict verdict = result.outcome.verdict;
    const bool needs_variants = verdict == Verdict::deny || result.outcome.is_allowed_outright() ||
                                (verdict == Verdict::unknown && varies_undecided_);
    if (probes[at].exchange != Exchange::connection || !needs_variants) continue;
    Variation variation = verdict == Verdict::allow ? variants_.of_allowed(probes[at], result.outcome)
                                                    : variants_.of_denied(probes[at], result.outcome);
    for (const Probe& probe :
         verdict == Verdict::deny && evasions.contains(at) ? evasions.at(at) : std::vector<Probe>())
      if (std::ranges::count(variation.probes, probe) == 0) variation.probes.push_back(probe);
    result.problem = std::move(variation.problem);
    if (!variation.probes.empty() && varied.size() > kMostProbes) {
      result.problem =
          fmt::format("other source ports and header fields need more than {} probes", kMostProbes);
      continue;
    }
    for (const Probe& probe : variation.probes) result.variants.push_back({varied.emplace_back(probe), {}});
  }
  if (varied.empty()) return results;
  KILN_TRY_ASSIGN(outcomes, decide(varied));
  auto next = outcomes.begin();
  for (Examination& result : results)
    for (ProbeResult& variant : result.variants) variant.outcome = std::move(*next++);
  return results;
}

Result<> Examiner::explain(const Probe& probe, Outcome& outcome) {
  if (!outcome.path && outcome.seats) {
    testbed_.assign(*outcome.seats);
    KILN_TRY(testbed_.plug({}));
  }
  if (!outcome.path) KILN_TRY(explainer_.explain(probe, outcome));
  name_lost_gateways(testbed_.failover(), testbed_.network(), probe, outcome);
  return prober_.release_claims();
}

}  // namespace kiln::checks
