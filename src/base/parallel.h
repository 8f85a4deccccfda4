#pragma once

#include <cstddef>
#include <functional>

namespace kiln {

/// Calls `work` once for each index below `count`, in no fixed order. Two threads take `grain` indexes at a
/// time, one thread for each heap (base/heap.h). The calling thread does a single grain alone.
void parallel_for(std::size_t count, std::size_t grain, const std::function<void(std::size_t)>& work);

}  // namespace kiln
