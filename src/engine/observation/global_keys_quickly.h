#pragma once

#include <cstddef>

#include "base/error.h"
#include "engine/engine.h"

namespace kiln::engine {

/// Like GlobalKeys::read(), for a command that must not wait for unreachable hosts. It contacts the central
/// nodes in parallel, and uses only those that answer within `patience`. The error is `timed_out` if the
/// keys could not be read without the others.
Result<TextMap> read_global_keys_quickly(const Desired& desired, transport::Transport& transport,
                                         Duration patience, std::size_t parallel_hosts);

}  // namespace kiln::engine
