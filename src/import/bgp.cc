#include <algorithm>

#include "base/number.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "import/import.h"
#include "model/bgp.h"
#include "network/ports.h"
#include "network/row.h"
#include "resources/bgp/bgp.h"

// config/sugar/expand_bgp.cc and expand_uplink.cc, backwards.

namespace kiln::importer {
namespace {

/// The row of this key, and all whose keys go on from it.
void erase_rows(Desired& desired, const std::string& key, std::string_view separators) {
  for (auto& [kind, rows] : desired.rows)
    std::erase_if(rows.change(), [&](const auto& row) {
      return row.first.starts_with(key) && (row.first == key || separators.contains(row.first[key.size()]));
    });
}

/// By the routes that its gateway router has.
std::set<std::string> advertised_by(const Desired& desired, const RowSpec& gateway) {
  std::set<std::string> kinds;
  for (const RowSpec* port : desired.rows_in(gateway, catalog::logical_router_port()))
    for (const std::string& kind : split(network::Row(*port).option("dynamic-routing-redistribute"), ','))
      if (kind != "static") kinds.insert(kind);
  std::set<std::string> routed;
  for (const auto& [key, route] : desired.rows_of(catalog::static_route()))
    if (!route.name.starts_with("uplink.")) routed.insert(route.text("ip-prefix"));
  for (const RowSpec* route : desired.rows_in(gateway, catalog::static_route()))
    if (const std::string& prefix = route->text("ip-prefix");
        !prefix.ends_with("/0") && (routed.contains(prefix) || prefix.contains('/')))
      kinds.insert(routed.contains(prefix) ? "static" : "connected");
  return kinds;
}

void import_speaker(const Facts& facts, const HostName& host, NodeSpec& node, Imported& to) {
  const RowSpec* gateway = to.desired.find(catalog::logical_router(), bgp_router(node.name));
  if (!gateway) return;
  for (const auto& [name, bridge] : node.bridges)
    if (!bridge.port.empty()) node.bgp.interfaces.push_back(bridge.port);
  for (const BgpLink& link : bgp_links(to.desired.cluster.name, node))
    if (to.desired.find(catalog::logical_switch(), link.logical_switch))
      node.bridges.erase(link.bridge);
    else
      std::erase(node.bgp.interfaces, link.interface);
  if (!node.bgp.is_on()) return;
  for (const BgpLink& link : bgp_links(to.desired.cluster.name, node))
    for (const RowSpec* port : to.desired.rows_in(*gateway, catalog::logical_router_port()))
      if (port->row_name() == link.logical_switch)
        for (const Prefix& own : network::networks_of(*port))
          node.bgp.links[link.interface].addresses.push_back(cidr_text(own));
  const std::set<std::string> kinds = advertised_by(to.desired, *gateway);
  node.bgp.advertise.assign(kinds.begin(), kinds.end());
  node.bgp.vrf = number_in<int>(network::Row(*gateway).option("dynamic-routing-vrf-id"));
  node.bgp.daemon = "none";
  for (const char* daemon : resources::kBgpDaemons)
    if (const auto* file = facts.seen<FileSeen>(host, resources::last_bgp_configuration(daemon))) {
      node.bgp.daemon = daemon;
      resources::read_bgp_configuration(file->content, node);
    }
  if (!node.bgp.password.text().empty())
    to.notes_on_node(node.name).emplace_back("The source of the BGP password is a guess.");
  erase_rows(to.desired, bgp_router(node.name), "./");
}

void import_uplink(Desired& desired, const std::string& router) {
  const RowSpec* group = desired.find(catalog::ha_chassis_group(), "uplink." + router);
  if (!group) return;
  std::vector<const RowSpec*> members = desired.rows_in(*group, catalog::ha_chassis());
  std::ranges::sort(members, std::greater(), [](const RowSpec* row) {
    return std::get<std::optional<int>>(row->at("priority")).value_or(0);
  });
  RowSpec& row = desired.row(catalog::logical_router(), router);
  UplinkSpec uplink;
  for (const RowSpec* member : members) {
    if (!desired.nodes.contains(member->name) || !desired.nodes.at(member->name).bgp.is_on()) return;
    uplink.bgp.push_back(member->name);
  }
  for (const RowSpec* rule : desired.rows_in(row, catalog::nat()))
    if (rule->name.starts_with("uplink.")) {
      uplink.snat = "auto";
      uplink.addresses = {rule->text("external-ip")};
    }
  if (const RowSpec* port = desired.find(catalog::logical_router_port(), router + "/uplink"))
    uplink.mtu = number_in<int>(network::Row(*port).option("gateway_mtu")).value_or(0);
  uplink.source_check =
      desired.find(catalog::switch_acl(), "uplink." + router + "/inbound.spoofed") != nullptr;
  row.uplinks = {uplink};
  erase_rows(desired, "uplink." + router, "/");
  for (const std::string& node : uplink.bgp) erase_rows(desired, fallback_router(router, node), "/");
  erase_rows(desired, router + "/uplink", ".");
}

}  // namespace

void import_bgp(const ImportSource& source, Imported& to) {
  for (const auto& [host, name] : source.names) {
    NodeSpec& node = to.desired.nodes.at(name);
    const std::string datapath = node.integration_datapath();
    import_speaker(source.facts, host, node, to);
    if (datapath != node.integration_datapath()) node.datapath = datapath;
  }
  std::vector<std::string> routers;
  for (const auto& [name, router] : to.desired.rows_of(catalog::logical_router())) routers.push_back(name);
  for (const std::string& router : routers) import_uplink(to.desired, router);
}

}  // namespace kiln::importer
