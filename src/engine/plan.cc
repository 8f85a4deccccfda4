#include <tuple>

#include "engine/engine.h"
#include "engine/observation/former_nodes.h"
#include "engine/observation/pending.h"
#include "engine/observation/settle.h"
#include "health/host_checks.h"
#include "planner/planner.h"
#include "resources/resources.h"

namespace kiln::engine {
Result<Planned> plan(const RunInput& desired, Seams& seams, const Limits& limits) {
  Planned planned;
  std::tie(planned.desired, planned.facts) = with_all_nodes(desired, seams, [&](const RunInput& nodes) {
    return observe(nodes, plan_probes(nodes), seams, limits);
  });
  // Everything that the nodes can tell is seen, absent or unknown.
  settle(planned.desired, planned.facts, seams, limits);
  // No node that the deployment ever had is forgotten: those that the file no longer has are to leave.
  health::check_against_hosts(planned.desired, planned.facts, planned.diags);
  planned.diags.sort();
  // A file that does not fit the hosts is planned all the same, for whoever wants to see; it is not applied.
  KILN_TRY_ASSIGN(planned.plan, planner::make_plan(planned.desired, planned.facts, seams.random));
  planner::add_what_is_not_done(planned.plan, planned.desired, planned.facts);
  return planned;
}

}  // namespace kiln::engine
