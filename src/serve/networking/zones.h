#pragma once

#include <string>
#include <vector>

#include "serve/api/query.h"
#include "serve/networking/handlers.h"

/// Availability zones. They limit the chassis that may hold the gateway of a router.

namespace kiln::serve {

Json list_zones(const Settings& settings, const Target& target);
Outcome<> check_zone_hints(const Call& call, const Revision& object);
/// The chassis for a router's gateway on a network.
std::vector<std::string> gateway_chassis_of(const Call& call, const Json& router, const Object& network);
/// The zones of those chassis.
std::vector<std::string> zones_of_router(Call& call, const Json& router);

}  // namespace kiln::serve
