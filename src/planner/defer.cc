#include "planner/defer.h"

namespace kiln::planner {
namespace {

/// The reason at the root, not a chain of "waits for".
void defer_behind(Change& change, const Change& needed) {
  defer(change,
        {needed.reason, needed.waits ? needed.why : "waits for " + needed.id.text() + ": " + needed.why});
  change.waits = true;
}

const Change* deferred_need(const std::vector<Edge>& needs, const Changes& changes) {
  for (const Edge& need : needs)
    if (!need.order_only && changes[need.to].verb == Verb::defer) return &changes[need.to];
  return nullptr;
}

/// What was asked before one that it needs was put off, as it is with two that need each other.
void take_back(const ResourceGraph& graph, Changes& changes, StepsOfResources& all) {
  for (bool again = true; again;) {
    again = false;
    for (const std::size_t at : graph.order) {
      const std::size_t holder = all.holders[at];  // it comes first, and has the needs of its run
      if (holder == at ? all.steps[at].empty() : changes[at].verb == Verb::defer) continue;
      const Change* needed = deferred_need(graph.needs[holder], changes);
      if (!needed) continue;
      defer_behind(changes[at], *needed);
      all.steps[at].clear();
      again = true;
    }
  }
}

}  // namespace

void defer(Change& change, Hindrance hindrance) {
  change.verb = Verb::defer;
  change.attributes.clear();
  change.why = std::move(hindrance.why);
  change.reason = hindrance.reason;
}

StepsOfResources ask_for_steps(ResourceGraph& graph, const Facts& facts, Random& random, Changes& changes) {
  StepsOfResources steps(graph.resources.size());
  RowRuns runs(graph, changes, steps);
  for (const std::size_t at : graph.order) {
    Change& change = changes[at];
    if (change.verb == Verb::none || change.verb == Verb::defer) continue;
    if (const Change* needed = deferred_need(graph.needs[at], changes)) {
      defer_behind(change, *needed);
      continue;
    }
    resources::Steps asked = graph.resources[at]->steps(change, facts, random);
    if (asked)
      runs.add(at, std::move(*asked));
    else
      defer(change, std::move(asked).error());
  }
  runs.end_run();
  take_back(graph, changes, steps);
  return steps;
}

}  // namespace kiln::planner
