#include "engine/execution/gate_wait.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/execution/gate.h"
#include "engine/observation/look.h"
#include "engine/proof/propagate.h"
#include "resources/resources.h"

namespace kiln::engine {
namespace {

/// A gate whose look says the same again is announced again only so often.
constexpr Duration kAnnounceAgain{1000};
/// Where a look takes long the host is busy, as a rule with what is waited for: it gets twice that time to
/// itself.
constexpr Duration kLongestPause{3000};

std::string seconds(Duration duration) {
  return fmt::format("{:g} s", static_cast<double>(duration.count()) / 1000.0);
}

}  // namespace

void pause(Duration duration, const Means& means) {
  constexpr Duration kAtOnce{200};
  for (Duration left = duration; left > Duration{0} && !means.interrupted; left -= kAtOnce)
    means.waiter.sleep(std::min(left, kAtOnce));
}

Result<std::string> wait_for(const Gate& gate, const std::string& id, const Means& means) {
  const std::vector<Probe> probes = probes_of(gate);
  const std::string condition = describe(gate.condition);
  const Duration start = means.clock.monotonic();
  std::string last_seen;
  Duration last_said{};
  bool must_raise = std::holds_alternative<ChassisFollow>(gate.condition);
  while (true) {
    const std::string unraised = must_raise ? raise_sequence(means) : "";
    must_raise = !unraised.empty();
    const Duration looked_at = means.clock.monotonic();
    const Facts facts = look_at(probes, means.transport, means.cluster, means.limits.look_timeout);
    const Verdict verdict = must_raise ? not_yet(unraised) : judge(gate, facts);
    const Duration now = means.clock.monotonic();
    const Duration waited = now - start;
    switch (verdict.kind) {
      case Verdict::Kind::holds:
        return verdict.seen;
      case Verdict::Kind::never:
        return fail(ErrorCode::failed, condition + ": " + verdict.seen);
      case Verdict::Kind::not_yet:
        break;
    }
    if (waited >= gate.deadline)
      return fail(ErrorCode::timed_out,
                  condition + ": timed out after " + seconds(gate.deadline) + ", last seen: " + verdict.seen);
    if (means.interrupted)  // and the look with it
      return fail(ErrorCode::timed_out,
                  condition + ": interrupted" + (last_seen.empty() ? "" : ", last seen: " + last_seen));
    if (verdict.seen != last_seen || waited - last_said >= kAnnounceAgain) {
      means.announcer.say(
          gate.host, GateWaiting{.step = id, .condition = condition, .seen = verdict.seen, .waited = waited});
      last_seen = verdict.seen;
      last_said = waited;
    }
    pause(std::max(means.limits.gate_interval, std::min(2 * (now - looked_at), kLongestPause)), means);
  }
}

}  // namespace kiln::engine
