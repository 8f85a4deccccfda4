#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "serve/networking/handlers.h"

namespace kiln::serve {

/// The ports of a router that have this `device_owner`.
std::vector<const Object*> ports_of_router(Call& call, const std::string& router, std::string_view owner);

/// Checks that the router's subnets, routes and floating IPs still fit its ports.
Outcome<> check_router_links(Call& call, const std::string& router);

/// True if the router has the ports that the floating IP needs, and that leads somewhere.
bool carries_floating_ip(Call& call, const Object& router, const Object& floating);
/// "ACTIVE", or "BUILD" or "ERROR" while no chassis holds its gateway.
const char* router_status(Call& call, const std::string& router);

/// Attaches a new port to a router. `given` has the attributes that differ from the defaults.
Outcome<const Object*> create_router_port(Call& call, const Json& router, const Object& network, Json given);

/// These return the body of the response.
Outcome<Json> add_router_interface(Call& call, const std::string& router, const Json& body);
Outcome<Json> remove_router_interface(Call& call, const std::string& router, const Json& body);
Outcome<Json> change_extra_routes(Call& call, const std::string& router, const Json& body, bool adds);

/// The addresses that a floating IP leads to.
std::vector<Ip> targets_of(Call& call, const Object& floating);

}  // namespace kiln::serve
