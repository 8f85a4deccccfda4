#pragma once

#include <cstdint>
#include <string>

#include "serve/networking/handlers.h"

namespace kiln::serve {

/// The name of the router port behind a port. oVirt's provider uses the same.
inline std::string router_port_name(const std::string& port) {
  return "lrp" + port;
}

enum class GatewayState : std::uint8_t { up, starting, down };
/// Whether a chassis holds the gateway with this port, if it needs one.
GatewayState gateway_state(Call& call, const Object& port);

/// The rows of a router's interface or gateway: a switch port, a router port, and the gateway's chassis.
void add_router_port_rows(Call& call, const Object& port, const Object& network, const Object& router,
                          RowSet& rows);

}  // namespace kiln::serve
