#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "model/event.h"
#include "model/id.h"
#include "model/plan.h"

namespace kiln::render {

/// Counts the finished steps of a run on a large fleet, whose progress has totals instead of a line for each
/// step.
class FleetProgress {
 public:
  FleetProgress() = default;
  explicit FleetProgress(const Plan& plan);

  /// Whether the plan changes so many hosts that its progress is summarised.
  [[nodiscard]] bool is_large() const;
  /// Counts a finished step of the plan. Returns true if it still gets its own line, as the first few failed
  /// and skipped steps do.
  bool count(const std::string& step, StepStatus status);
  /// Whether the step that was counted last completed another tenth of the plan.
  [[nodiscard]] bool reached_a_tenth() const;
  /// "2 failed, 30 skipped, 12 of 50 hosts done". A host is done when all its steps have succeeded.
  [[nodiscard]] std::string totals() const;

 private:
  std::map<std::string, HostName> hosts_of_steps_;
  std::map<HostName, std::size_t> steps_left_;  ///< without the local machine and the cluster
  std::size_t finished_ = 0;
  std::size_t failed_ = 0;
  std::size_t skipped_ = 0;
  std::size_t hosts_done_ = 0;
};

}  // namespace kiln::render
