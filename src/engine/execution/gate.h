#pragma once

#include <string>
#include <vector>

#include "engine/execution/verdict.h"
#include "model/fact.h"
#include "model/plan.h"

namespace kiln::engine {

/// What to look at; the same every time.
std::vector<Probe> probes_of(const Gate& gate);

/// Pure: from the facts of probes_of(gate).
Verdict judge(const Gate& gate, const Facts& facts);

}  // namespace kiln::engine
