#include "planner/since.h"

#include <algorithm>

namespace kiln::planner {
namespace {

Origin origin_of(const Change& now, const Change* then) {
  if (!then || then->verb == Verb::defer) return Origin::commits;
  const auto asked_then = [&](const AttributeChange& attribute) {
    const auto same = std::ranges::find(then->attributes, attribute.path, &AttributeChange::path);
    return same != then->attributes.end() && same->to == attribute.to;
  };
  if (std::ranges::all_of(now.attributes, asked_then)) return Origin::drift;
  return std::ranges::any_of(now.attributes, asked_then) ? Origin::both : Origin::commits;
}

}  // namespace

void add_origins(Plan& plan, const Plan& earlier) {
  plan.since = earlier.revision;
  for (const Change& change : plan.changes)
    if (change.verb != Verb::defer)
      plan.change_origins[change.id] = origin_of(change, earlier.find_change(change.id));
  for (const Step& step : plan.steps)
    for (const ResourceId& id : step.resources) {
      const Change* change = plan.find_change(id);
      if (!change) continue;
      const Origin origin = origin_of(*change, earlier.find_change(id));
      if (plan.origins.try_emplace(step.id, origin).first->second != origin)
        plan.origins[step.id] = Origin::both;
    }
}

}  // namespace kiln::planner
