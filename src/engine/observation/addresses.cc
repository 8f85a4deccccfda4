#include "engine/observation/addresses.h"

#include <optional>
#include <string>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "config/sugar/shorthands.h"
#include "engine/engine.h"
#include "engine/observation/observe.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/run_input.h"
#include "network/ports.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/placement.h"
#include "resources/resources.h"
#include "resources/rows/owned.h"

namespace kiln::engine {
namespace {

/// The record survives a manual edit of `addresses`. A port without one had written addresses until now.
std::vector<Ip> kept_ips(const ovsdb::Row& columns) {
  const network::Row port(catalog::logical_switch_port(), columns);
  std::vector<Ip> ips = allocated_ips(port);
  std::ranges::copy(ips_of(port), std::back_inserter(ips));
  return ips;
}

config::LiveAddresses live_addresses(const resources::Context& context, const RowsSeen& switches,
                                     const RowsSeen& ports) {
  config::LiveAddresses live;
  for (const auto& [name, on] : context.desired.rows_of(catalog::logical_switch())) {
    const std::optional<Uuid> uuid = resources::row_of(context, on);
    if (!uuid) continue;
    for (const Uuid& member : ovsdb::column(switches.rows().at(*uuid), "ports").as_uuids())
      if (const auto port = ports.rows().find(member); port != ports.rows().end())
        for (const Ip& ip : kept_ips(port->second)) live.on_switch[name].insert(ip);
  }
  for (const auto& [key, port] : context.desired.rows_of(catalog::logical_switch_port())) {
    const std::optional<Uuid> uuid = port.allocated.empty() ? std::nullopt : resources::row_of(context, port);
    if (!uuid) continue;
    live.of_port[key] = kept_ips(ports.rows().at(*uuid));
  }
  return live;
}

}  // namespace

void keep_addresses(RunInput& desired, const Facts& facts, Diags& diags) {
  if (!desired.unexpanded) return;
  const RowsSeen* switches = resources::rows_seen(facts, catalog::logical_switch());
  const RowsSeen* ports = resources::rows_seen(facts, catalog::logical_switch_port());
  if (switches == nullptr || ports == nullptr) return;
  const resources::Placement placement = resources::widest(desired);
  const config::LiveAddresses live = live_addresses({desired, placement, facts}, *switches, *ports);
  config::keep_live_addresses(desired, live, diags);
}

RunInput with_kept_addresses(RunInput desired, Seams& seams, const Limits& limits) {
  if (!desired.unexpanded) return desired;
  const Facts facts =
      observe(desired, {{kCluster, resources::switches_look()}, {kCluster, resources::switch_ports_look()}},
              seams, limits);
  Diags reported_by_plan;
  keep_addresses(desired, facts, reported_by_plan);
  return desired;
}

}  // namespace kiln::engine
