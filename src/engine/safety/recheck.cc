#include "engine/safety/recheck.h"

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

}  // namespace kiln::engine
