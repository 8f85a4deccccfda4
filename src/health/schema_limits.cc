#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "base/version.h"
#include "catalog/catalog.h"
#include "health/network_parts.h"
#include "health/networks.h"
#include "model/bgp.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/central/upgrade.h"
#include "resources/context.h"
#include "resources/nb/rows.h"

// Rows that the schema, or the release that it belongs to, cannot take.

namespace kiln::health {
namespace {

std::vector<const RowSpec*> ports_without_network(const Desired& desired) {
  std::set<std::string> of_bgp;  // the checks of BGP require a release that accepts these
  for (const auto& [name, node] : desired.nodes)
    if (node.bgp.is_on()) of_bgp.insert(bgp_router(name));
  std::vector<const RowSpec*> ports;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_router_port()))
    if (network::networks_of(port).empty() && !of_bgp.contains(port.parent)) ports.push_back(&port);
  return ports;
}

}  // namespace

std::string northbound_schema(const resources::Context& context) {
  std::vector<HostName> hosts = context.placement.centrals;
  hosts.emplace_back(kCluster);
  std::string served = resources::served_schema(hosts, Database::northbound, context.facts);
  if (!served.empty()) return served;
  if (!context.desired.packages.ovn.empty()) return "";  // the packages may be upgraded first
  for (const HostName& host : context.placement.centrals)
    if (const auto* seen = context.facts.seen<ReleaseSeen>(host, ReleaseLook{}))
      if (seen->schemas.contains(Database::northbound)) return seen->schemas.at(Database::northbound);
  return "";
}

void check_port_networks(const resources::Context& context, Diags& diags) {
  const std::vector<const RowSpec*> ports = ports_without_network(context.desired);
  const std::string schema = ports.empty() ? "" : northbound_schema(context);
  if (schema.empty() || version_numbers(schema) >= version_numbers("7.8.0")) return;
  for (const RowSpec* port : ports)
    diags
        .error("unusable-in-ovn", port->places.at("networks"),
               "router port `" + port->key() + "` has no `networks`, but schema " + schema +
                   " of OVN_Northbound requires at least one")
        .help = "set `networks`, or upgrade to OVN 25.03 or later first";
}

void check_fatal_peers(const resources::Context& context, Diags& diags) {
  if (northbound_schema(context) != "7.0.0") return;
  std::set<std::string> switch_ports;
  for (const auto& [key, port] : context.desired.rows_of(catalog::logical_router_port())) {
    const std::string& peer = network::peer_of(port);
    if (peer.empty()) continue;
    if (switch_ports.empty())
      for (const auto& [name, other] : context.desired.rows_of(catalog::logical_switch_port()))
        switch_ports.insert(other.row_name());
    if (switch_ports.contains(peer) ||
        resources::live_model(context).named(catalog::logical_switch_port(), peer) != nullptr)
      diags
          .error("unusable-in-ovn", port.places.at("peer"),
                 "the peer of router port `" + key + "` is a switch port, which makes ovn-northd 23.03 abort")
          .help = "remove `peer`, and set `switch`";
  }
}

void check_selection_fields(const resources::Context& context, Diags& diags) {
  for (const auto& [name, balancer] : context.desired.rows_of(catalog::load_balancer())) {
    const std::vector<std::string>& fields = balancer.texts("selection-fields");
    const auto field =
        std::ranges::find_if(fields, [](const std::string& each) { return each.starts_with("ipv6_"); });
    const std::string schema = field == fields.end() ? "" : northbound_schema(context);
    if (schema.empty() || version_numbers(schema) >= version_numbers("7.10.0")) continue;
    diags
        .error("unusable-in-ovn", balancer.places.at("selection-fields"),
               "load balancer `" + name + "` selects by `" + *field + "`, which schema " + schema +
                   " of OVN_Northbound lacks")
        .help = "remove that field, or upgrade to OVN 25.03 or later first";
  }
}

}  // namespace kiln::health
