#pragma once

#include "engine/engine.h"
#include "engine/execution/announcer.h"
#include "engine/execution/runner.h"

namespace kiln::engine {

/// As observe(), with the threads of a runner: tests bring their own.
Facts observe_with(const Desired& desired, const std::vector<Probe>& probes, Seams& seams,
                   const Limits& limits, Runner& runner);

}  // namespace kiln::engine
