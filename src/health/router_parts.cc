#include "health/router_parts.h"

#include <algorithm>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "ovsdb/value.h"
#include "resources/nb/rows.h"
#include "rows/map_keys.h"

namespace kiln::health {
namespace {

std::vector<const ovsdb::Row*> unmanaged_ports_of(const resources::Context& context, const RowSpec& router) {
  std::vector<const ovsdb::Row*> found;
  const ovsdb::Table& ports = live_rows(context, catalog::logical_router_port());
  if (const ovsdb::Row* row = live_row(context, router))
    for (const Uuid& uuid : column(*row, "ports").as_uuids())
      if (ports.contains(uuid) && !resources::is_of(ports.at(uuid), context.desired.cluster.name))
        found.push_back(&ports.at(uuid));
  return found;
}

/// kiln removes a managed group that the configuration does not give to the port, and keeps any other.
bool stays_gateway_port(const resources::Context& context, const RowSpec& port) {
  if (!port.text("ha-chassis-group").empty()) return true;
  const ovsdb::Row* row = live_row(context, port);
  if (row == nullptr) return false;
  const ovsdb::Table& groups = live_rows(context, catalog::ha_chassis_group());
  return !column(*row, "gateway_chassis").empty() ||
         std::ranges::any_of(column(*row, "ha_chassis_group").as_uuids(), [&](const Uuid& uuid) {
           return !groups.contains(uuid) || !resources::is_of(groups.at(uuid), context.desired.cluster.name);
         });
}

bool stays_gateway_router(const resources::Context& context, const RowSpec& router) {
  if (!configured_entry(router, "options", "chassis").empty()) return true;
  const ovsdb::Row* row = live_row(context, router);
  return row != nullptr && !column(*row, "options").at("chassis").value_or("").empty() &&
         !rows::seen_keys(router, *row).contains("options:chassis");
}

}  // namespace

std::vector<IpInterface> router_networks(const resources::Context& context, const RowSpec& router) {
  std::vector<IpInterface> networks;
  const auto add = [&](std::vector<std::string> texts) {
    texts.emplace_back("fe80::1/64");
    for (const std::string& text : texts)
      if (const auto network = IpInterface::parse(text)) networks.push_back(*network);
  };
  for (const RowSpec* port : context.desired.rows_in(router, catalog::logical_router_port()))
    add(port->texts("networks"));
  for (const ovsdb::Row* port : unmanaged_ports_of(context, router))
    add(column(*port, "networks").as_strings());
  return networks;
}

bool router_has_gateway(const resources::Context& context, const RowSpec& router) {
  return stays_gateway_router(context, router) ||
         std::ranges::any_of(context.desired.rows_in(router, catalog::logical_router_port()),
                             [&](const RowSpec* port) { return stays_gateway_port(context, *port); }) ||
         std::ranges::any_of(unmanaged_ports_of(context, router), [](const ovsdb::Row* port) {
           return !column(*port, "gateway_chassis").empty() || !column(*port, "ha_chassis_group").empty();
         });
}

}  // namespace kiln::health
