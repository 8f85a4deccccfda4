#pragma once

#include <string>

#include "serve/networking/handlers.h"

namespace kiln::serve {

/// Deletes the port forwardings that lead to a port, unless it still has their address.
void drop_port_forwardings(Call& call, const std::string& port, const Json& fixed_ips);

}  // namespace kiln::serve
