#pragma once

#include "engine/execution/means.h"
#include "model/event.h"
#include "model/plan.h"

namespace kiln::engine {

/// What became of one step.
struct Performed {
  std::string error;  ///< empty: it is done
  Duration took{};
  TakenBack taken_back = TakenBack::no;
};

/// Waits for the step's guards, carries out its actions in order, then waits for its gates in order. The
/// first error ends it; one that is armed is taken back then.
Performed perform(const Step& step, const Means& means);

}  // namespace kiln::engine
