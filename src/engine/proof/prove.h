#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "engine/engine.h"
#include "engine/execution/runner.h"
#include "model/run_input.h"
#include "resources/ovs/stopped_guests.h"

namespace kiln::engine {

/// What a plan still shows, one line for each change and each thing that does not work:
/// "chassis/n2 on n2: mtu: 1400 -> 1500".
std::vector<std::string> remaining_of(const Plan& plan);

/// What remains of a run is what a plan that was made after it has: its changes and troubles.
void set_remaining(const Plan& plan, Report& report);
/// It is what the plan has put off.
void set_put_off(const Planned& planned, Report& report);

/// How long what does not work is waited for after these steps: not at all where nothing but somebody's doing
/// ends it. Once there is a leader again members and ovn-northd find it.
Duration patience(const Plan& plan, const Desired& desired, const std::vector<StepReport>& steps);

/// Measures the wait that patience() limits. Clients can reconnect only after the database members have a
/// leader again, so the timer restarts then. It restarts once, so that a flapping cluster cannot hold the
/// run.
class RecoveryTimer {
 public:
  explicit RecoveryTimer(Duration start) : start_(start) {}

  /// Call this with each new plan.
  Duration elapsed(const Plan& plan, Duration now);

 private:
  Duration start_;
  bool saw_member_apart_ = false;
  bool restarted_ = false;
};

/// After `done` was carried out. If it has renewed certificates while databases did not work, which may be
/// why: until they do, for a minute at most.
void await_renewed_members(const Planned& done, Seams& seams, const Limits& limits,
                           const std::function<bool()>& interrupted);

/// As verify(), with the threads and the sleep of the caller: tests bring their own. Who is `silent` is told.
std::vector<StepReport> verify_with(const RunInput& desired, Seams& seams, const Limits& limits,
                                    Runner& runner, Waiter& waiter, Duration deadline,
                                    const std::map<HostName, std::string>& silent = {},
                                    const resources::StoppedGuests& stopped = {});

}  // namespace kiln::engine
