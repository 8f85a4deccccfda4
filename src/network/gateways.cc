#include "network/gateways.h"

#include <algorithm>
#include <tuple>

#include "base/lower_case.h"
#include "base/option_flag.h"
#include "catalog/catalog.h"
#include "network/filters.h"
#include "network/ports.h"

namespace kiln::network {

bool Candidate::outranks(const Candidate& other) const {
  return std::tie(priority, chassis) > std::tie(other.priority, other.chassis);
}

std::vector<std::string> Gateway::chassis() const {
  std::vector<std::string> names;
  for (const Candidate& candidate : candidates) names.push_back(candidate.chassis);
  return names;
}

std::vector<Candidate> members_of(const Model& model, const Row& holder) {
  const bool is_group = holder.kind == &catalog::ha_chassis_group();
  std::vector<Candidate> members;
  for (const Row& row : model.children(holder, is_group ? catalog::ha_chassis() : catalog::gateway_chassis()))
    members.push_back({row.text("chassis-name"), row.number("priority").value_or(0), &row});
  std::ranges::sort(members, &Candidate::outranks);
  return members;
}

bool has_chassis_group(const Row& port) {
  return port.is_set("ha-chassis-group");
}

const Row* chassis_group_of(const Model& model, const Row& port) {
  return model.reference(port, "ha-chassis-group");
}

bool is_gateway_port(const Model& model, const Row& port) {
  return has_chassis_group(port) || !model.children(port, catalog::gateway_chassis()).empty();
}

const Row* bound_peer_of(const Model& model, const Row& port) {
  const Row* const peer = model.named(*port.kind, port.text("peer"));
  if (peer == nullptr) return nullptr;
  const std::string& node = peer->parent->option("chassis");
  return node.empty() || node == port.parent->option("chassis") ? nullptr : peer->parent;
}

std::vector<Gateway> gateways_of(const Model& model, const Row& router) {
  if (const std::string& chassis = router.option("chassis"); !chassis.empty())
    return {{&router, nullptr, {{chassis, 0, &router}}}};
  std::vector<Gateway> gateways;
  for (const Row& port : model.children(router, catalog::logical_router_port())) {
    if (!is_gateway_port(model, port)) continue;
    const Row* group = chassis_group_of(model, port);
    gateways.push_back({&router, &port, members_of(model, group == nullptr ? port : *group)});
  }
  return gateways;
}

std::vector<const Link*> outer_links(const Model& model, const Gateway& gateway) {
  std::vector<const Link*> links;
  for (const Link& link : model.links_of(*gateway.router))
    if (gateway.port == nullptr ? !model.localnets_of(*link.on).empty() : link.router_port == gateway.port)
      links.push_back(&link);
  return links;
}

bool is_for_bgp(const Row& row) {
  const std::string_view key = row.marked_key();
  return key.starts_with("bgp.") || (row.kind == &catalog::logical_router() &&
                                     (key.starts_with("uplink.") || key.starts_with("fallback.")));
}

bool uses_bgp(const Model& model, const Gateway& gateway) {
  return std::ranges::any_of(outer_links(model, gateway), [&](const Link* link) {
    return std::ranges::any_of(model.links_of(*link->on),
                               [](const Link& other) { return is_for_bgp(other.router()); });
  });
}

std::set<std::string> inner_switches(const Model& model, const Row& router) {
  std::set<std::string> switches;
  for (const Link& link : model.links_of(router))
    if (!is_gateway_port(model, *link.router_port)) switches.insert(link.on->label());
  return switches;
}

std::set<Prefix> networks_behind(const Model& model, const Row& router) {
  // A gateway router has no gateway port. Its outside is where a physical network is.
  std::set<const Row*> outside;
  if (!router.option("chassis").empty())
    for (const Link& link : model.links_of(router))
      if (!model.localnets_of(*link.on).empty()) outside.insert(link.router_port);
  std::set<Prefix> networks;
  for (const Row& port : model.children(router, catalog::logical_router_port()))
    if (!is_gateway_port(model, port) && peer_of(port).empty() && !outside.contains(&port))
      for (const Prefix& network : networks_of(port)) networks.insert(network.network());
  return networks;
}

bool redirects_by_bridge(const Row& port) {
  return port.kind == &catalog::logical_router_port() &&
         lower_case(port.option("redirect-type")) == "bridged";
}

bool belongs_to_gateway(const Model& model, const Row& port) {
  return !port.parent->option("chassis").empty() || is_gateway_port(model, port);
}

bool is_distributed(const Model& model, const Row& port) {
  return !belongs_to_gateway(model, port) &&
         // OVN ignores this option unless the router has exactly one gateway port.
         (!turns_on(port.option("reside-on-redirect-chassis")) ||
          gateways_of(model, *port.parent).size() != 1);
}

std::map<const Row*, const Row*> switches_that_track_one_way(const Model& model) {
  std::map<const Row*, const Row*> found;
  const auto is_guest = [](const Row& port) { return is_host_port(port); };
  for (const Row& on : model.all(catalog::logical_switch()))
    if (!model.localnets_of(on).empty() && !model.load_balancers_of(on).empty() &&
        std::ranges::any_of(model.children(on, catalog::logical_switch_port()), is_guest))
      for (const Link& link : model.links_of(on))
        if (is_distributed(model, *link.router_port)) found.emplace(&on, &link.router());
  if (found.empty() || turns_off(model.global_option("use_ct_inv_match"))) return {};
  const auto acls = acls_by_switch(model);
  std::erase_if(found,
                [&](const auto& each) { return !acls.contains(each.first) || acls.at(each.first).empty(); });
  return found;
}

}  // namespace kiln::network
