#include "network/provider_gateways.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <utility>

#include "model/bgp.h"
#include "network/gateways.h"

namespace kiln::network {

NodeLists nodes_by_physnet(const Desired& desired) {
  NodeLists nodes;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    for (const auto& [name, bridge] : node->bridges)
      if (!bridge.physnet.empty() && node->stays()) nodes[bridge.physnet].push_back(node->name);
  return nodes;
}

ProviderGateways ProviderGateways::of(const ProviderSpec& provider, NodeLists by_physnet) {
  ProviderGateways gateways{
      .listed = provider.gateway_nodes, .by_physnet = std::move(by_physnet), .by_zone = {}};
  for (const auto& [name, zone] : provider.availability_zones) gateways.by_zone[name] = zone.nodes;
  return gateways;
}

std::vector<std::string> ProviderGateways::candidates(const std::string& physnet,
                                                      const std::vector<std::string>& zones) const {
  const auto mapped = by_physnet.find(physnet);
  std::vector<std::string> chassis = !listed.empty() || mapped == by_physnet.end() ? listed : mapped->second;
  std::erase_if(chassis, [&](const std::string& name) {
    return !zones.empty() && std::ranges::none_of(zones, [&](const std::string& zone) {
      return by_zone.contains(zone) && std::ranges::count(by_zone.at(zone), name) > 0;
    });
  });
  return chassis;
}

std::map<std::string, int> gateway_priorities(const std::string& router, std::vector<std::string> candidates,
                                              const std::map<std::string, int>& current) {
  std::map<std::string, int> priorities;
  if (candidates.empty()) return priorities;
  std::ranges::rotate(candidates, candidates.begin() +
                                      static_cast<std::ptrdiff_t>(stable_number(router) % candidates.size()));
  std::ranges::stable_sort(candidates, std::greater(), [&](const std::string& name) {
    return current.contains(name) ? current.at(name) : -1;
  });
  for (std::size_t at = 0; at < candidates.size(); ++at) priorities[candidates[at]] = gateway_priority(at);
  return priorities;
}

}  // namespace kiln::network
