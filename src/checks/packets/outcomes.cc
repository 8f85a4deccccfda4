#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "checks/packets/prober.h"

// The part of a prober that turns the attempts of a probe into its outcome. prober.cc sends them.

namespace kiln::checks {
namespace {

/// How much is known about an attempt that has succeeded, the best case first.
enum class Certainty : std::uint8_t { certain, has_proviso, doubted };

Certainty certainty_of(const Attempt& attempt) {
  if (attempt.is_undecided) return Certainty::doubted;
  return attempt.proviso ? Certainty::has_proviso : Certainty::certain;
}

Outcome outcome_of(const Attempt& attempt, Verdict verdict) {
  const Sent& sent = attempt;
  return {sent, verdict, attempt.reason, verdict == Verdict::deny ? std::nullopt : attempt.proviso,
          attempt.answer};
}

}  // namespace

void Prober::judge_backends(const Trial& trial, Outcome& outcome) const {
  for (const auto& [backend, vip] : trial.backends)
    if (std::string why = monitors_.why_offline(backend, *vip);
        !why.empty() && outcome.verdict == Verdict::allow &&
        (backend.port == nullptr ||
         std::ranges::count(trial.attempts, backend.port->label, &Attempt::receiver) > 0)) {
      outcome.verdict = Verdict::partial;
      outcome.reason = std::move(why);
      outcome.path.emplace();
    }
}

Outcome Prober::combine(const Trial& trial) {
  const std::vector<Attempt>& attempts = trial.attempts;
  const auto with_doubt = [&](const Attempt& attempt, Verdict verdict) {
    Outcome outcome = outcome_of(attempt, attempt.is_undecided ? Verdict::unknown : verdict);
    for (std::size_t at = 0; at < trial.ways.size(); ++at)
      if (const std::string& doubt = trial.ways[at].doubt;
          !doubt.empty() &&
          (verdict == Verdict::deny ? trial.ways[at].doubts_denial : at == attempt.first_hop)) {
        outcome.verdict = Verdict::unknown;
        outcome.reason = doubt;
      }
    return outcome;
  };
  // One first hop of an outside host is enough, if it works entirely.
  const auto on_working_way = [&](Certainty least) -> const Attempt* {
    const auto certainty = [&](const Attempt& one) {
      return trial.ways[one.first_hop].doubt.empty() ? certainty_of(one) : Certainty::doubted;
    };
    for (const Attempt& good : attempts)
      if (good.succeeded() && certainty(good) == least && !good.hop.is_arbitrary &&
          std::ranges::all_of(attempts, [&](const Attempt& other) {
            return other.first_hop != good.first_hop || (other.succeeded() && certainty(other) <= least);
          }))
        return &good;
    return nullptr;
  };
  for (const Certainty least : {Certainty::certain, Certainty::has_proviso})
    if (const Attempt* const good = on_working_way(least)) return outcome_of(*good, Verdict::allow);
  std::optional<Outcome> partial;
  for (const Attempt& good : attempts) {
    // Once the source has its SYN-ACK, its connect() succeeds, so the connection is not denied.
    if (good.reached < Reached::data) continue;
    // With `via`, only the probe's own target counts. Otherwise every backend must work.
    const bool ignores_others = trial.probe->via && trial.ways[good.first_hop].has_backends;
    const auto bad = std::ranges::find_if(attempts, [&](const Attempt& other) {
      return (other.first_hop == good.first_hop || good.hop.is_arbitrary) && !other.succeeded() &&
             (!other.is_elsewhere || &other == &good) && !(ignores_others && other.reached < Reached::target);
    });
    if (bad == attempts.end()) {
      const Attempt* weakest = &good;
      for (const Attempt& other : attempts)
        if (other.succeeded() && certainty_of(other) > certainty_of(*weakest)) weakest = &other;
      return with_doubt(*weakest, Verdict::allow);
    }
    const Attempt& shown = good.succeeded() ? *bad : good;
    partial = outcome_of(shown, shown.is_undecided ? Verdict::unknown : Verdict::partial);
    if (!good.succeeded()) continue;
    partial->proviso = good.proviso;
    const bool is_by_backend =
        trial.ways[good.first_hop].has_backends || (!bad->receiver.empty() && bad->receiver != good.receiver);
    partial->reason =
        (bad->claims != good.claims ? "it works with some holders of a shared address, but not with all: "
         : is_by_backend            ? "it works with " + good.receiver + ", but not with every backend: "
                                    : "it works on some paths, but not on all: ") +
        bad->reason;
    break;
  }
  if (partial) {
    const Attempt* const good = on_working_way(Certainty::doubted);
    return good == nullptr ? *partial : with_doubt(*good, Verdict::allow);
  }
  if (const auto open = std::ranges::find_if(attempts, &Attempt::is_undecided); open != attempts.end())
    return outcome_of(*open, Verdict::unknown);
  // The most telling attempt got farthest, on a way that leads to the target.
  const Attempt& farthest = *std::ranges::max_element(attempts, {}, [&](const Attempt& attempt) {
    const Way& way = trial.ways[attempt.first_hop];
    return std::tuple(attempt.reached, !attempt.is_elsewhere, way.is_open, way.rank);
  });
  Outcome outcome = with_doubt(farthest, Verdict::deny);
  if (trial.unassigned && outcome.verdict == Verdict::deny) {
    outcome.verdict = Verdict::unknown;
    outcome.reason = fmt::format("{} has no port security, so it may answer for {}", trial.unassigned->port,
                                 trial.unassigned->ip.text());
  }
  return outcome;
}

void Prober::list_attempts(const Trial& trial, Outcome& outcome) {
  std::set<std::tuple<std::size_t, std::vector<Claim>, Reached, std::string>> seen;
  outcome.assumptions = trial.assumptions;
  for (const Attempt& attempt : trial.attempts) {
    if (outcome.verdict == Verdict::allow && !attempt.assumption.empty())
      outcome.assumptions.insert(attempt.assumption);
    if (outcome.verdict == Verdict::allow && !attempt.succeeded()) continue;
    const Way& way = trial.ways[attempt.first_hop];
    const bool is_new =
        seen.emplace(attempt.first_hop, attempt.claims, attempt.reached, attempt.receiver).second;
    const bool needs_witness = !attempt.is_explained && (way.is_open || attempt.reached >= Reached::target);
    // Only a trace tells the lost requests of several backends or paths apart.
    if (is_new || (needs_witness && attempt.receiver.empty()) || (!way.has_one_balancer && way.choices > 1))
      outcome.attempts.push_back(attempt);
    if (is_new && needs_witness && outcome.verdict == Verdict::deny) outcome.unexplained.push_back(attempt);
  }
}

}  // namespace kiln::checks
