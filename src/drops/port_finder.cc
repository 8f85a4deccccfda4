#include "drops/port_finder.h"

#include <algorithm>
#include <string>
#include <vector>

#include "base/ip.h"
#include "catalog/catalog.h"
#include "network/model.h"
#include "network/ports.h"
#include "network/routing_table.h"

namespace kiln::drops {
namespace {

bool is_assigned(const network::Row& port, const PacketEnd& end) {
  return end.ip && std::ranges::count(network::ips_of(port), *end.ip) > 0;
}

}  // namespace

PortFinder::PortFinder(const network::Model& model) : model_(model) {
  for (const network::Row& port : model.all(catalog::logical_switch_port())) {
    if (!network::is_host_port(port)) continue;
    std::set<Mac> macs;
    for (const network::PortAddress& address : network::addresses_of(port))
      if (address.mac && macs.insert(*address.mac).second) by_mac_.emplace(*address.mac, &port);
  }
}

std::vector<const network::Row*> PortFinder::ports_with_mac(const PacketEnd& end) const {
  std::vector<const network::Row*> ports;
  if (!end.mac) return ports;
  for (auto [at, last] = by_mac_.equal_range(*end.mac); at != last; ++at) ports.push_back(at->second);
  const auto lacks_ip = [&](const network::Row* port) { return !is_assigned(*port, end); };
  if (ports.size() > 1 && !std::ranges::all_of(ports, lacks_ip)) std::erase_if(ports, lacks_ip);
  return ports;
}

Endpoint PortFinder::endpoint(const PacketEnd& end, const network::Row* on) {
  Endpoint found{.address = end.ip ? end.ip->text() : end.mac ? mac_text(*end.mac) : ""};
  if (on == nullptr) return found;
  std::vector<const network::Row*> ports = ports_with_mac(end);
  std::erase_if(ports, [&](const network::Row* port) {
    return std::ranges::count(model_.segment_of(*on), port->parent) == 0;
  });
  const network::Row* port = ports.size() == 1 ? ports.front() : end.ip ? owner(*on, *end.ip) : nullptr;
  if (port == nullptr) return found;
  found.port = port->label();
  found.owns_address = !end.ip || is_assigned(*port, end);
  return found;
}

const network::Row* PortFinder::owner(const network::Row& on, const Ip& ip) {
  Rows owners;
  add_owners(on, ip, owners);
  if (Rows visited; owners.empty())
    for (const network::Link& link : model_.links_of(on)) follow_routes(link.router(), ip, visited, owners);
  return owners.size() == 1 ? *owners.begin() : nullptr;
}

void PortFinder::add_owners(const network::Row& on, const Ip& ip, Rows& owners) const {
  for (const network::Row* port : model_.ports_with(ip))
    if (is_host_port(*port) && std::ranges::count(model_.segment_of(on), port->parent) > 0)
      owners.insert(port);
}

void PortFinder::follow_routes(const network::Row& router, const Ip& ip, Rows& visited, Rows& owners) {
  if (!visited.insert(&router).second) return;
  const network::RoutingTable& table = tables_.try_emplace(&router, model_, router).first->second;
  const auto routes = table.lookup(ip, {}, "");
  for (const network::RoutingTable::Entry* route : routes.front()) {
    if (route->port == nullptr) continue;
    if (const auto* peer = model_.named(catalog::logical_router_port(), network::peer_of(*route->port)))
      follow_routes(*peer->parent, ip, visited, owners);
    for (const network::Link& link : model_.links_of(router)) {
      if (link.router_port != route->port) continue;
      if (!route->next_hop) {
        add_owners(*link.on, ip, owners);
        continue;
      }
      for (const network::Link& next : model_.links_of(*link.on))
        if (std::ranges::count(network::networks_of(*next.router_port), *route->next_hop, &Prefix::address) >
            0)
          follow_routes(next.router(), ip, visited, owners);
    }
  }
}

}  // namespace kiln::drops
