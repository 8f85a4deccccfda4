#pragma once

#include <string>
#include <vector>

#include "base/error.h"
#include "sandbox/sandbox.h"
#include "sandbox/start.h"

/// The network that carries the tunnels between the chassis of a sandbox. It consists of dummy bridges and
/// Unix sockets, so no packet reaches the kernel.

namespace kiln::sandbox {

/// The tunnel endpoint of the chassis with this number. The sandbox's first chassis has the number 0.
std::string tunnel_endpoint(int number);

/// Connects each further chassis to the first one. Call it once for a sandbox.
Result<> connect_chassis(const Sandbox& first, const std::vector<const FurtherChassis*>& others);

}  // namespace kiln::sandbox
