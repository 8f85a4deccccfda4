#pragma once

#include <functional>
#include <memory>

#include "transport/transport.h"

namespace kiln::transport {

/// A transport whose first observation is already under way: `observe` runs on a thread of its own, and each
/// result answers one later look() at the same things. The results are dropped when anything is written, so
/// they never stand in for a verification. Destroying the transport ends the observation.
std::unique_ptr<Transport> with_prefetch(std::unique_ptr<Transport> inner,
                                         std::function<void(Transport&)> observe);

}  // namespace kiln::transport
