#include "resources/nb/overlay_networks.h"

#include <boost/pending/disjoint_sets.hpp>
#include <cstddef>

#include "catalog/catalog.h"
#include "network/gateways.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"

namespace kiln::resources {

OverlayNetworks::OverlayNetworks(const Context& context) {
  const network::Model& model = live_model(context);
  const std::span<const network::Row> routers = model.all(catalog::logical_router());
  const std::span<const network::Row> switches = model.all(catalog::logical_switch());
  const auto index_of = [&](const network::Row* row) {
    return static_cast<std::size_t>(row->kind == &catalog::logical_router()
                                        ? row - routers.data()
                                        : std::ssize(routers) + (row - switches.data()));
  };
  boost::disjoint_sets_with_storage<> connected(routers.size() + switches.size());
  for (const network::Row& port : model.all(catalog::logical_router_port()))
    if (const network::Row* peer = model.named(*port.kind, peer_of(port)))
      connected.union_set(index_of(port.parent), index_of(peer->parent));
  for (const network::Row& router : routers)
    for (const network::Link& link : model.links_of(router))
      if (model.localnets_of(*link.on).empty()) connected.union_set(index_of(&router), index_of(link.on));

  const auto add = [&](const HostName& chassis, const network::Row& row) {
    if (model.localnets_of(row).empty())
      networks_[chassis].emplace(connected.find_set(index_of(&row)), row.kind->called + (' ' + row.name()));
  };
  for (const NodeSpec* node : context.nodes_with("chassis"))
    if (const auto* interfaces = context.facts.seen<RowsSeen>(node->name, interfaces_look()))
      for (const auto& [uuid, row] : interfaces->rows())
        if (const network::Row* port =
                model.port_named(column(row, "external_ids").at("iface-id").value_or("")))
          add(node->name, *port->parent);
  for (const network::Row& router : routers)
    for (const network::Gateway& gateway : gateways_of(model, router))
      for (const std::string& chassis : gateway.chassis()) add(chassis, router);
}

std::string OverlayNetworks::shared_by(const HostName& one, const HostName& other) const {
  const auto first = networks_.find(one);
  const auto second = networks_.find(other);
  if (first == networks_.end() || second == networks_.end()) return "";
  for (const auto& [network, name] : first->second)
    if (second->second.contains(network)) return name;
  return "";
}

}  // namespace kiln::resources
