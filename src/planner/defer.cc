#include "planner/defer.h"

#include <algorithm>
#include <optional>
#include <span>

#include "base/parallel.h"
#include "catalog/catalog.h"

namespace kiln::planner {
namespace {

/// The reason at the root, not a chain of "waits for".
void defer_behind(Change& change, const Change& needed) {
  defer(change,
        {needed.reason, needed.waits ? needed.why : "waits for " + needed.id.text() + ": " + needed.why});
  change.waits = true;
}

bool creates_row(const Change& change) {
  return change.verb == Verb::create && catalog::find_row_kind(change.id.kind) != nullptr;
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
  const auto ask = [&](std::size_t at) { return graph.resources[at]->steps(changes[at], facts, random); };
  // The step of a new row depends on no other change, so it can be made ahead. Such steps take much more
  // room until they are merged, which limits the window.
  constexpr std::size_t kWindow = 4 * kResourcesPerGrain;
  for (std::size_t first = 0; first < graph.order.size(); first += kWindow) {
    const auto window = std::span(graph.order).subspan(first, std::min(kWindow, graph.order.size() - first));
    std::vector<std::optional<resources::Steps>> ahead(window.size());
    std::vector<std::size_t> new_rows;
    for (std::size_t place = 0; place < window.size(); ++place)
      if (creates_row(changes[window[place]])) new_rows.push_back(place);
    parallel_for(new_rows.size(), kResourcesPerGrain,
                 [&](std::size_t at) { ahead[new_rows[at]] = ask(window[new_rows[at]]); });
    for (std::size_t place = 0; place < window.size(); ++place) {
      const std::size_t at = window[place];
      Change& change = changes[at];
      if (change.verb == Verb::none || change.verb == Verb::defer) continue;
      if (const Change* needed = deferred_need(graph.needs[at], changes))
        defer_behind(change, *needed);
      else if (resources::Steps asked = ahead[place] ? std::move(*ahead[place]) : ask(at))
        runs.add(at, std::move(*asked));
      else
        defer(change, std::move(asked).error());
    }
  }
  runs.end_run();
  take_back(graph, changes, steps);
  return steps;
}

}  // namespace kiln::planner
