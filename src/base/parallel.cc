#include "base/parallel.h"

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <functional>
#include <future>

namespace kiln {

void parallel_for(std::size_t count, std::size_t grain, const std::function<void(std::size_t)>& work) {
  std::atomic<std::size_t> next = 0;
  const auto take_grains = [&] {
    for (std::size_t first = next.fetch_add(grain); first < count; first = next.fetch_add(grain))
      for (std::size_t at = first; at < std::min(first + grain, count); ++at) work(at);
  };
  std::future<void> other =
      std::async(count > grain ? std::launch::async : std::launch::deferred, take_grains);
  take_grains();
  other.get();
}

}  // namespace kiln
