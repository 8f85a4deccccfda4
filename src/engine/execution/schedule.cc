#include "engine/execution/schedule.h"

#include <algorithm>
#include <unordered_map>

#include "base/assert.h"

namespace kiln::engine {

Schedule::Schedule(const Plan& plan)
    : plan_(plan), dependents_(plan.steps.size()), open_needs_(plan.steps.size()), taken_(plan.steps.size()) {
  std::unordered_map<std::string, std::size_t> places;
  for (std::size_t at = 0; at < plan.steps.size(); ++at) {
    for (const StepNeed& need : plan.steps[at].needs) {
      const auto place = places.find(need.step);
      // A plan's steps come after what they need.
      KILN_ASSERT(place != places.end());
      dependents_[place->second].push_back(at);
    }
    open_needs_[at] = plan.steps[at].needs.size();
    const bool fresh = places.emplace(plan.steps[at].id, at).second;
    KILN_ASSERT(fresh);
    if (open_needs_[at] == 0) ready_.insert(at);
  }
}

std::optional<std::size_t> Schedule::next() {
  while (!ready_.empty()) {
    const std::size_t at = ready_.extract(ready_.begin()).value();
    if (taken_[at]) continue;
    const Step& step = plan_.steps[at];
    Pool& pool = pools_[step.pool];
    if (!step.pool.empty() && pool.running >= step.pool_limits.depth) {
      pool.waiting.insert(at);
      continue;
    }
    ++pool.running;
    if (step.pool == kChassisRolloutPool) begun_.insert(step.host);
    taken_[at] = true;
    return at;
  }
  return std::nullopt;
}

std::vector<Schedule::Skipped> Schedule::end(std::size_t step, bool done) {
  const Step& ended = plan_.steps[step];
  Pool& pool = pools_[ended.pool];
  --pool.running;
  const bool of_chassis = ended.pool == kChassisRolloutPool;
  bool keeps_place = false;
  std::vector<Skipped> skipped;
  if (done) {
    for (const std::size_t at : dependents_[step]) {
      if (--open_needs_[at] > 0) continue;
      ready_.insert(at);
      const Step& ready = plan_.steps[at];
      if (of_chassis && !taken_[at] && ready.pool == ended.pool && ready.host == ended.host)
        keeps_place = true;
    }
  } else {
    std::vector<std::size_t> kept = dependents_[step];
    if (const auto& most = ended.pool_limits.max_failed; most && ++pool.failed > *most)
      for (std::size_t at = 0; at < plan_.steps.size(); ++at)
        if (plan_.steps[at].pool == ended.pool && !(of_chassis && begun_.contains(plan_.steps[at].host)))
          kept.push_back(at);
    skipped = skip(std::move(kept), step);
  }
  // The next one of the pool is the first in the order of the plan.
  while (!pool.waiting.empty() && taken_[*pool.waiting.begin()]) pool.waiting.erase(pool.waiting.begin());
  if (!pool.waiting.empty() && !keeps_place) ready_.insert(pool.waiting.extract(pool.waiting.begin()));
  return skipped;
}

std::vector<Schedule::Skipped> Schedule::skip(std::vector<std::size_t> steps, std::size_t because) {
  std::vector<Skipped> skipped;
  while (!steps.empty()) {
    const std::size_t step = steps.back();
    steps.pop_back();
    if (taken_[step]) continue;
    taken_[step] = true;
    skipped.push_back({step, because});
    steps.insert(steps.end(), dependents_[step].begin(), dependents_[step].end());
  }
  std::ranges::sort(skipped, {}, &Skipped::step);
  return skipped;
}

}  // namespace kiln::engine
