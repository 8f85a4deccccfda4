#include "model/event.h"

#include <algorithm>

namespace kiln {

std::string_view to_string(StepStatus status) {
  switch (status) {
    case StepStatus::done:
      return "done";
    case StepStatus::failed:
      return "failed";
    case StepStatus::skipped:
      return "skipped";
    case StepStatus::not_started:
      return "not-started";
  }
  return "unknown";
}

bool all_done(const std::vector<StepReport>& steps) {
  return std::ranges::all_of(steps, [](const StepReport& step) { return step.status == StepStatus::done; });
}

bool Report::succeeded() const {
  // A check that needs a stopped guest is skipped.
  return !interrupted && remaining.empty() && all_done(steps) &&
         std::ranges::count(checks, StepStatus::failed, &StepReport::status) == 0;
}

TakenBack Report::taken_back() const {
  TakenBack worst = TakenBack::no;
  for (const StepReport& step : steps) worst = std::max(worst, step.taken_back);
  return worst;
}

}  // namespace kiln
