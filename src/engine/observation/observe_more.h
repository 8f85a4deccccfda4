#pragma once

#include <algorithm>
#include <vector>

#include "engine/engine.h"

namespace kiln::engine {

/// Adds facts that only some plans need. Returns false if the plan has them all.
inline bool observe_more(Planned& planned, const std::vector<Probe>& probes, Seams& seams,
                         const Limits& limits) {
  const auto is_made = [&](const Probe& probe) { return planned.facts.all().contains(probe); };
  if (std::ranges::all_of(probes, is_made)) return false;
  const Facts found = observe(planned.desired, probes, seams, limits);
  for (const Probe& probe : probes) planned.facts.set(probe, found.at(probe));
  return true;
}

}  // namespace kiln::engine
