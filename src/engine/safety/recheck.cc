#include "engine/safety/recheck.h"

#include "engine/observation/pending.h"
#include "engine/proof/checks.h"
#include "engine/proof/propagate.h"
#include "engine/proof/prove.h"
#include "resources/resources.h"

namespace kiln::engine {
namespace {

Facts observe_resources_of(const Plan& plan, const RunInput& desired, Seams& seams, const Limits& limits) {
  std::vector<Probe> probes = resources::probes_of(desired, planner::resources_of(plan));
  probes.push_back({kController, HostLook{}});
  return observe(desired, probes, seams, limits);
}

}  // namespace

planner::Recheck recheck(const Plan& plan, const RunInput& desired, Seams& seams, const Limits& limits) {
  return planner::recheck(plan, desired, observe_resources_of(plan, desired, seams, limits), seams.random);
}

Plan migrated(const Plan& plan, const RunInput& desired, Seams& seams, const Limits& limits) {
  return planner::migrated(plan, desired, observe_resources_of(plan, desired, seams, limits), seams.random);
}

void prove_plan(const Plan& plan, const RunInput& desired, Seams& seams, const Limits& limits,
                Report& report) {
  const Duration start = seams.clock.monotonic();
  const planner::Recheck now = recheck(plan, desired, seams, limits);
  report.remaining.clear();
  for (const planner::Stale& stale : now.stale)
    report.remaining.push_back(stale.resource.text() + " on " + stale.host + ": " + stale.fact + ": " +
                               stale.now);
  if (now.stale.empty())
    for (const Step& step : plan.steps)
      if (!now.satisfied.contains(step.id)) report.remaining.push_back(step.id);
  const Facts facts = observe(
      desired, report.wrote_northbound ? plan_probes(desired) : probes_of_checks(desired), seams, limits);
  if (report.wrote_northbound) {
    ThreadWaiter waiter;
    for (std::string& line : propagate_to_all(desired, facts, seams, limits, waiter))
      report.remaining.push_back(std::move(line));
  }
  add_checks(desired, facts, seams, limits, start, report);
}

}  // namespace kiln::engine
