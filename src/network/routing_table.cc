#include "network/routing_table.h"

#include <algorithm>
#include <map>

#include "base/option_flag.h"
#include "catalog/catalog.h"
#include "network/ports.h"

namespace kiln::network {

RoutingTable::RoutingTable(const Model& model, const Row& router) {
  for (const Row& port : model.children(router, catalog::logical_router_port()))
    for (const Prefix& own : port.flag("enabled") ? networks_of(port) : std::vector<Prefix>())
      entries_.push_back({own.network(), &port});
  for (const Row& route : model.children(router, catalog::static_route())) {
    const auto prefix = Prefix::parse(route.text("ip-prefix"));
    const auto next_hop = Ip::parse(route.text("nexthop"));
    const Row* port = model.named(catalog::logical_router_port(), route.text("output-port"));
    if (port == nullptr && next_hop) port = port_for(*next_hop);
    if (prefix && (port != nullptr || route.text("nexthop") == "discard"))
      entries_.push_back({prefix->network(), port, next_hop, &route, route.text("policy") == "src-ip",
                          route.text("route-table")});
  }
  // The sandbox gives a router that speaks BGP default routes instead.
  for (const Row& port : model.children(router, catalog::logical_router_port()))
    if (turns_on(router.option("dynamic-routing")) && !port.option("routing-protocol-redirect").empty())
      for (const bool v6 : {false, true}) entries_.push_back({{{v6, 0}, 0}, &port, Ip::parse("fe80::1")});
  for (std::size_t at = 0; at < entries_.size(); ++at)
    if (const Prefix& prefix = entries_[at].prefix; entries_[at].is_by_source)
      by_source_.push_back(at);
    else
      by_length_[prefix.length].emplace(prefix.network().address, at);
}

std::vector<const RoutingTable::Entry*> RoutingTable::containing(const Ip& destination) const {
  std::vector<const Entry*> found;
  for (const auto& [length, networks] : by_length_) {
    if (length > destination.width()) break;
    for (auto [at, end] = networks.equal_range(Prefix{destination, length}.network().address); at != end;
         ++at)
      found.push_back(&entries_[at->second]);
  }
  return found;
}

std::set<Ip> RoutingTable::next_hops_of(const Row& port) const {
  std::set<Ip> hops;
  for (const Entry& route : entries_)
    if (route.row != nullptr && route.port == &port && route.next_hop) hops.insert(*route.next_hop);
  return hops;
}

const Row* RoutingTable::port_for(const Ip& neighbour) const {
  for (const Entry& entry : entries_)
    if (entry.row == nullptr && !entry.next_hop && entry.prefix.contains(neighbour)) return entry.port;
  return nullptr;
}

std::vector<const RoutingTable::Entry*> RoutingTable::longest_matches(const Ip& destination,
                                                                      const std::string& table) const {
  std::vector<const Entry*> best;
  for (const Entry* entry : containing(destination)) {
    if (entry->row != nullptr && entry->table != table) continue;
    if (!best.empty() && entry->prefix.length > best.front()->prefix.length) best.clear();
    best.push_back(entry);
  }
  return best;
}

// The releases of OVN rank source routes and route tables differently, so each of them counts as possible.
std::vector<std::vector<const RoutingTable::Entry*>> RoutingTable::lookup(const Ip& destination,
                                                                          std::span<const Ip> sources,
                                                                          const std::string& table) const {
  std::vector<std::vector<const Entry*>> groups{longest_matches(destination, "")};
  if (!table.empty()) groups.push_back(longest_matches(destination, table));
  std::map<Prefix, std::vector<const Entry*>> by_source;
  for (const std::size_t at : by_source_)
    if (const Entry& entry = entries_[at];
        std::ranges::any_of(sources, [&](const Ip& ip) { return entry.prefix.contains(ip); }))
      by_source[entry.prefix].push_back(&entry);
  for (const auto& [prefix, group] : by_source) groups.push_back(group);
  return groups;
}

}  // namespace kiln::network
