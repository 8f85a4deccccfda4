#include "planner/compose.h"

#include <set>

#include "planner/batch.h"
#include "planner/defer.h"
#include "planner/graph.h"
#include "planner/order.h"
#include "planner/scope.h"

namespace kiln::planner {

Result<Plan> compose_graph(ResourceGraph graph, const Facts& facts, Random& random, const Scope& scope,
                           const WhyNot& why_not) {
  // The needs have no cycle: from here on every resource can be handled after what it needs.
  Plan plan;
  Changes changes(graph, facts);
  // One change for each resource, in the order of the graph's resources.
  plan.part = to_text(scope);
  plan.left_out = limit(scope, graph, changes);
  // What this run is not about is no change of it.
  std::set<std::size_t> usable;  // they keep working as they are, so new rows need not wait for them
  for (std::size_t at = 0; why_not && at < changes.size(); ++at)
    if (Change& change = changes[at]; change.verb != Verb::none)
      if (auto hindrance = why_not(change)) {
        if (hindrance->reason == Reason::harmful && change.verb == Verb::update && !change.touches("name") &&
            !change.touches(kOwnerKey))
          usable.insert(at);
        defer(change, std::move(*hindrance));
      }
  for (std::size_t at = 0; !usable.empty() && at < changes.size(); ++at)
    if (changes[at].verb == Verb::create)
      for (Edge& need : graph.needs[at]) need.order_only = need.order_only || usable.contains(need.to);
  // Nor is what cannot be done now.
  StepsOfResources asked = ask_for_steps(graph, facts, random, changes);
  plan.changes = std::move(changes).take();
  plan.unchanged = graph.resources.size() - plan.changes.size() - plan.left_out;
  // Steps belong to changes that can be made now; whatever needs a deferred change is deferred as well.
  StepGraph steps = connect(std::move(graph), std::move(asked));
  // No step can start before what its resource needs, and every edge has a reason.
  steps = batch_rows(std::move(steps), plan.changes);
  // Rows are written in few transactions; the edges are between what is left.
  plan.steps = in_order(std::move(steps));
  // The order is the same every time and respects every edge.
  return plan;
}

}  // namespace kiln::planner
