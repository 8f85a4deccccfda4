#include "render/fleet_progress.h"

#include <fmt/core.h>

#include <cstddef>
#include <string>

#include "model/event.h"
#include "model/id.h"
#include "model/plan.h"
#include "render/problem_list.h"

namespace kiln::render {

FleetProgress::FleetProgress(const Plan& plan) {
  for (const Step& step : plan.steps) {
    hosts_of_steps_.emplace(step.id, step.host);
    if (step.host != kCluster && step.host != kController) ++steps_left_[step.host];
  }
}

bool FleetProgress::is_large() const {
  return is_large_fleet(steps_left_.size());
}

bool FleetProgress::count(const std::string& step, StepStatus status) {
  constexpr std::size_t kFailuresShown = 5;
  constexpr std::size_t kSkipsShown = 3;
  ++finished_;
  if (status == StepStatus::failed) return ++failed_ <= kFailuresShown;
  if (status == StepStatus::skipped) return ++skipped_ <= kSkipsShown;
  const auto left = steps_left_.find(hosts_of_steps_.at(step));
  if (left != steps_left_.end() && --left->second == 0) ++hosts_done_;
  return false;
}

bool FleetProgress::reached_a_tenth() const {
  const std::size_t total = hosts_of_steps_.size();
  return finished_ > 0 && finished_ * 10 / total != (finished_ - 1) * 10 / total;
}

std::string FleetProgress::totals() const {
  return (failed_ > 0 ? fmt::format("{} failed, ", failed_) : "") +
         (skipped_ > 0 ? fmt::format("{} skipped, ", skipped_) : "") +
         fmt::format("{} of {} hosts done", hosts_done_, steps_left_.size());
}

}  // namespace kiln::render
