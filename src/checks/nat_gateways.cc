#include "checks/nat_gateways.h"

#include <algorithm>
#include <string>
#include <vector>

#include "catalog/catalog.h"

namespace kiln::checks {
namespace {

bool has_gateway_in(const Network& network, const ovsdb::Row& router) {
  return !option_in(router, "chassis").empty() ||
         std::ranges::any_of(ovsdb::column(router, "ports").as_uuids(), [&](const Uuid& uuid) {
           const ovsdb::Row& port = network.table("Logical_Router_Port").at(uuid);
           return !ovsdb::column(port, "ha_chassis_group").empty() ||
                  !ovsdb::column(port, "gateway_chassis").empty();
         });
}

}  // namespace

std::vector<health::RejectedRow> nat_without_gateway(const Network& network) {
  const Desired& desired = network.desired();
  std::vector<health::RejectedRow> rows;
  for (const auto& [uuid, router] : network.table("Logical_Router")) {
    if (ovsdb::column(router, "nat").empty() || has_gateway_in(network, router)) continue;
    const Hop named = network.name_of("Logical_Router", uuid);
    const RowSpec* const spec = desired.find(catalog::logical_router(), named.name);
    if (spec == nullptr || !named.place.known()) continue;
    const std::vector<const RowSpec*> rules = desired.rows_in(*spec, catalog::nat());
    if (rules.empty()) continue;
    rows.push_back(
        {{catalog::nat().name, rules.front()->key()},
         rules.front()->places.self,
         "router " + spec->name + " has no gateway in the sandbox, so its NAT rules translate nothing",
         "configure the gateway; if it is unmanaged, run the checks with `kiln verify`"});
  }
  return rows;
}

}  // namespace kiln::checks
