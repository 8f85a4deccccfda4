#pragma once

namespace kiln::planner {

/// The reason of the edge from a step to the previous step of the same resource. It is in the JSON of a plan,
/// but tells a reader nothing, so text leaves it out. Saved plans hold these words: keep them.
inline constexpr const char* kChainReason = "the steps of one resource run in order";

}  // namespace kiln::planner
