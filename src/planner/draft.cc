#include "planner/draft.h"

#include <algorithm>

#include "planner/fingerprint.h"

namespace kiln::planner {

Step draft_step(std::string id, HostName host, std::string title, std::string why, Risk risk) {
  Step step;
  step.id = std::move(id);
  step.host = std::move(host);
  step.title = std::move(title);
  step.why = {std::move(why)};
  step.risk = risk;
  return step;
}

void wait_for(Step& step, const std::vector<std::string>& ids, const std::string& reason) {
  for (const std::string& id : ids) step.needs.push_back({id, reason});
  std::ranges::sort(step.needs, {}, &StepNeed::step);
}

void finish_draft(Plan& plan, std::string cluster) {
  plan.cluster = std::move(cluster);
  plan.id = fingerprint(plan);
}

}  // namespace kiln::planner
