#include "serve/networking/zones.h"

#include <algorithm>

namespace kiln::serve {

Json list_zones(const Settings& settings, const Target& target) {
  Json zones = Json::array();
  for (const auto& [name, nodes] : settings.gateways.by_zone) {
    const Json zone{{"name", name}, {"resource", "router"}, {"state", "available"}};
    const auto matches = [&](const auto& filter) {
      return !zone.contains(filter.first) || std::ranges::count(filter.second, text(zone, filter.first)) > 0;
    };
    if (std::ranges::all_of(target.query, matches)) zones.push_back(zone);
  }
  return zones;
}

Outcome<> check_zone_hints(const Call& call, const Revision& object) {
  for (const Json& zone : member(object.given, "availability_zone_hints"))
    if (!call.settings.gateways.by_zone.contains(text(zone)))
      return refuse(404, "AvailabilityZoneNotFound",
                    "AvailabilityZone " + text(zone) + " could not be found.");
  return {};
}

std::vector<std::string> gateway_chassis_of(const Call& call, const Json& router, const Object& network) {
  return call.settings.gateways.candidates(text(network.doc, "provider:physical_network"),
                                           texts_in(router.at("availability_zone_hints")));
}

std::vector<std::string> zones_of_router(Call& call, const Json& router) {
  const Object* const network =
      call.draft.get(Type::network, text(router.at("external_gateway_info"), "network_id"));
  std::vector<std::string> zones;
  if (network == nullptr || call.settings.is_ovirt) return zones;
  const std::vector<std::string> chassis = gateway_chassis_of(call, router, *network);
  for (const auto& [name, nodes] : call.settings.gateways.by_zone)
    if (std::ranges::find_first_of(nodes, chassis) != nodes.end()) zones.push_back(name);
  return zones;
}

}  // namespace kiln::serve
