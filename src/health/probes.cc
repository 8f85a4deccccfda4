#include "health/probes.h"

#include <algorithm>
#include <utility>

#include "health/host_checks.h"
#include "health/works.h"
#include "resources/resources.h"

namespace kiln::health {

std::vector<Probe> all_probes(const RunInput& desired) {
  std::vector<Probe> probes = resources::probes_of_resources(desired);
  for (Probe& probe : probes_of_host_checks(desired)) probes.push_back(std::move(probe));
  for (Probe& probe : probes_of_works(desired, resources::widest(desired)))
    probes.push_back(std::move(probe));
  const auto unsorted = std::ranges::is_sorted_until(probes);  // those of the resources are in order
  std::sort(unsorted, probes.end());
  std::inplace_merge(probes.begin(), unsorted, probes.end());
  const auto repeated = std::ranges::unique(probes);
  probes.erase(repeated.begin(), repeated.end());
  return probes;
}

}  // namespace kiln::health
