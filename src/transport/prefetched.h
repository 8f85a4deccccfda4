#pragma once

#include <functional>
#include <memory>

#include "transport/transport.h"

namespace kiln::transport {

/// A transport whose first observation is already under way: `observe` runs on a thread of its own. Each
/// result is used once, by the first look() that includes one of its probes. The results are dropped when
/// anything is written, so they never stand in for a verification. Destroying the transport skips the
/// remaining looks, but waits for a database request that is under way.
std::unique_ptr<Transport> with_prefetch(std::unique_ptr<Transport> inner,
                                         std::function<void(Transport&)> observe);

}  // namespace kiln::transport
