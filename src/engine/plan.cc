#include <algorithm>
#include <tuple>

#include "engine/engine.h"
#include "engine/observation/addresses.h"
#include "engine/observation/former_nodes.h"
#include "engine/observation/pending.h"
#include "engine/observation/settle.h"
#include "health/host_checks.h"
#include "health/live_network.h"
#include "planner/impacts.h"
#include "planner/planner.h"
#include "resources/resources.h"

namespace kiln::engine {
namespace {

/// Port bindings are as many as ports, so they are read only for a plan that may interrupt some.
void observe_bindings_if_needed(Planned& planned, Seams& seams, const Limits& limits) {
  const Mode mode = planned.desired.mode();
  if (mode == Mode::chassis || !planner::may_have_impacts(planned.plan, planned.desired)) return;
  const std::vector<Probe> probes = health::binding_probes();
  const auto is_made = [&](const Probe& probe) { return planned.facts.all().contains(probe); };
  if (std::ranges::all_of(probes, is_made)) return;
  const Facts found = observe(planned.desired, probes, seams, limits);
  for (const Probe& probe : probes) planned.facts.set(probe, found.at(probe));
}

}  // namespace

Result<Planned> plan(const RunInput& desired, Seams& seams, const Limits& limits) {
  Planned planned;
  std::tie(planned.desired, planned.facts) = with_all_nodes(desired, seams, [&](const RunInput& nodes) {
    return observe(nodes, plan_probes(nodes), seams, limits);
  });
  // Everything that the nodes can tell is seen, absent or unknown.
  settle(planned.desired, planned.facts, seams, limits);
  // No node that the deployment ever had is forgotten: those that the file no longer has are to leave.
  keep_addresses(planned.desired, planned.facts, planned.diags);
  health::check_against_hosts(planned.desired, planned.facts, planned.diags);
  planned.diags.sort();
  // A file that does not fit the hosts is planned all the same, for whoever wants to see; it is not applied.
  KILN_TRY_ASSIGN(planned.plan, planner::make_plan(planned.desired, planned.facts, seams.random));
  observe_bindings_if_needed(planned, seams, limits);
  planner::add_what_is_not_done(planned.plan, planned.desired, planned.facts);
  return planned;
}

}  // namespace kiln::engine
