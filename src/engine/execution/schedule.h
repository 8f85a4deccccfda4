#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/plan.h"

namespace kiln::engine {

/// Which step may start, as others end. Pure: no thread, no clock. Steps are named by their place in the
/// plan.
///
///     waiting ──all needs done──▶ ready ──next()──▶ running ──end(done)──▶ done
///        │                                             └─────end(failed)──▶ failed
///        └──────────a need failed or was skipped──▶ skipped
class Schedule {
 public:
  explicit Schedule(const Plan& plan);

  /// Takes the first step of the plan that is ready and whose pool has a place; it is running from now on.
  std::optional<std::size_t> next();

  struct Skipped {
    std::size_t step;
    std::size_t because;  ///< the step that failed, perhaps steps away
  };
  /// Ends a running step and gives its pool back. After a failure: every step that can no longer run, as it
  /// needs this one or its pool has had too many.
  std::vector<Skipped> end(std::size_t step, bool done);

 private:
  struct Pool {
    int running = 0;
    int failed = 0;
    std::set<std::size_t> waiting;  ///< ready but for a place
  };

  /// These, unless they have begun, and all that need them.
  std::vector<Skipped> skip(std::vector<std::size_t> steps, std::size_t because);

  const Plan& plan_;
  std::vector<std::vector<std::size_t>> dependents_;
  std::vector<std::size_t> open_needs_;
  std::vector<bool> taken_;  ///< begun or skipped
  std::set<std::size_t> ready_;
  std::map<std::string, Pool> pools_;
  std::set<HostName> begun_;  ///< hosts that have started a step of kChassisRolloutPool
};

}  // namespace kiln::engine
