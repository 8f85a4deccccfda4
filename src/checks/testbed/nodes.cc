#include "checks/testbed/nodes.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "base/option_flag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/paths/gateways.h"
#include "checks/paths/network.h"
#include "health/works.h"
#include "model/bgp.h"
#include "model/id.h"

namespace kiln::checks {
namespace {

/// The first part of each entry in a list such as "public:br-ex,trunk:br-vlan".
std::set<std::string> physnets_in(const std::string& mappings) {
  std::set<std::string> physnets;
  for (const std::string& entry : split(mappings, ','))
    if (entry.contains(':')) physnets.insert(entry.substr(0, entry.find(':')));
  return physnets;
}

}  // namespace

Equipment Equipment::on(const std::set<std::string>& physnets) const {
  Equipment part = *this;
  for (std::set<std::string>* names : {&part.unmapped, &part.with_own_mac})
    std::erase_if(*names, [&](const std::string& name) { return !physnets.contains(name); });
  return part;
}

Chassis::Chassis(const Network& network, std::set<std::string> down, const engine::LiveRows* live)
    : down_(std::move(down)) {
  const Desired& configuration = network.desired();
  const Desired& desired = configuration.simulated_hosts ? *configuration.simulated_hosts : configuration;
  knows_all_ = desired.mode() == Mode::hosts;
  for (const auto& [name, node] : desired.nodes) add_node(node);
  for (const auto& [name, node] : desired.dead) nodes_[name] = {};
  const bool has_others = live != nullptr && add_live_chassis(*live);
  for (const auto& [name, node] : nodes_) {
    if (node.is_running && is_up(name)) hosts_.push_back(name);
    mapped_.insert(node.physnets.begin(), node.physnets.end());
    if (node.has_only_vxlan) encap_ = "vxlan";
    tunnel_overhead_ = std::max(tunnel_overhead_, node.tunnel_overhead);
  }
  if (tunnel_overhead_ == 0) tunnel_overhead_ = health::tunnel_overhead(NodeSpec(), "");
  // Each node has its own links to the BGP peers, which the sandbox gives to all.
  std::erase_if(mapped_, [](const std::string& physnet) { return physnet.starts_with(kBgpPrefix); });
  for (const network::Row& router : network.model().all(catalog::logical_router()))
    for (const network::Gateway& gateway : gateways_of(network.model(), router))
      of_unknown_nodes_.with_own_mac.merge(physnets_of_redirection(gateway, network));
  // Guests also run on chassis outside the configuration, and on a node after its maintenance.
  bool may_have_more = has_others || !desired.firewall.chassis.empty();
  for (const auto& [name, node] : desired.nodes) {
    if (!node.drained() || is_stopped(name)) continue;
    may_have_more = true;
    if (node.stays_chassis()) of_unknown_nodes_ = of_unknown_nodes_.on(nodes_.at(name).with_own_mac);
  }
  if (knows_all_ ? may_have_more && hosts_.size() < 2 : hosts_.size() < 2 || host_names_.empty())
    hosts_.insert(hosts_.end(), {"other node 1", "other node 2"});
}

void Chassis::add_node(const NodeSpec& spec) {
  Node& node = nodes_[spec.name];
  if (!spec.stays_chassis()) return;
  node.is_running = !spec.drained();
  datapaths_.insert(spec.integration_datapath());
  if (const auto macs = spec.controller_options.find("ovn-chassis-mac-mappings");
      macs != spec.controller_options.end())
    node.with_own_mac = physnets_in(macs->second);
  const std::vector<std::string> endpoints = spec.encap_ips();
  node.set_tunnels(spec, endpoints);
  const auto limit = [&](const std::string& network, int mtu) {
    int& least = mtus_.try_emplace(network, mtu).first->second;
    least = std::min(least, mtu);
  };
  for (const auto& [name, bridge] : spec.bridges) {
    if (!bridge.physnet.empty()) node.physnets.insert(bridge.physnet);
    if (!bridge.mtu) continue;
    if (!bridge.physnet.empty()) limit(bridge.physnet, *bridge.mtu);
    if (std::ranges::count(endpoints, bridge.address.substr(0, bridge.address.find('/'))) > 0)
      limit("", *bridge.mtu);
  }
}

/// A node of the configuration also gets the mappings that were added by hand. Returns true if a chassis is
/// not in the configuration.
bool Chassis::add_live_chassis(const engine::LiveRows& live) {
  const ovsdb::Table& encaps = table_in(live.southbound, "Encap");
  bool has_others = false;
  for (const auto& [uuid, row] : table_in(live.southbound, "Chassis")) {
    const std::string name = text_in(row, "name");
    TextMap settings = ovsdb::column(row, "other_config").as_string_map();
    if (name == kSandboxChassis || turns_on(settings["is-remote"])) continue;
    const bool is_configured = nodes_.contains(name);
    has_others = has_others || !is_configured;
    if (knows_all_ && !is_configured) continue;
    Node& node = nodes_[name];
    node.physnets.merge(physnets_in(settings["ovn-bridge-mappings"]));
    if (is_configured && (live.is_planned || !node.is_running)) continue;
    node.with_own_mac = physnets_in(settings["ovn-chassis-mac-mappings"]);
    NodeSpec tunnels;
    tunnels.encap.types.clear();
    std::vector<std::string> endpoints;
    for (const Uuid& encap : ovsdb::column(row, "encaps").as_uuids())
      if (encaps.contains(encap)) {
        tunnels.encap.types.push_back(text_in(encaps.at(encap), "type"));
        endpoints.push_back(text_in(encaps.at(encap), "ip"));
      }
    if (!endpoints.empty()) node.set_tunnels(tunnels, endpoints);
    if (is_configured) continue;
    node.is_running = true;
    host_names_[text_in(row, "hostname")] = name;
    datapaths_.insert(settings["datapath-type"] == "netdev" ? "netdev" : "system");
  }
  return has_others;
}

void Chassis::Node::set_tunnels(const NodeSpec& spec, const std::vector<std::string>& endpoints) {
  has_only_vxlan = std::ranges::count(spec.encap.types, "geneve") == 0 &&
                   std::ranges::count(spec.encap.types, "vxlan") > 0;
  tunnel_overhead = 0;
  for (const std::string& ip : endpoints)
    tunnel_overhead = std::max(tunnel_overhead, health::tunnel_overhead(spec, ip));
}

/// A chassis may also be named by a fully qualified host name that begins with the name of its node.
std::string Chassis::node_called(const std::string& name) const {
  if (nodes_.contains(name)) return name;
  if (const auto found = host_names_.find(name); found != host_names_.end()) return found->second;
  const std::string first = name.substr(0, name.find('.'));
  return nodes_.contains(first) || is_stopped(first) ? first : name;
}

bool Chassis::is_up(const std::string& name) const {
  const std::string node = node_called(name);
  return !is_stopped(name) && !is_stopped(node) &&
         (!knows_all_ || (nodes_.contains(node) && nodes_.at(node).is_running));
}

bool Chassis::fails(const std::string& name) const {
  const std::string node = node_called(name);
  return (is_stopped(name) || is_stopped(node)) &&
         (!knows_all_ || !nodes_.contains(node) || nodes_.at(node).is_running);
}

std::optional<bool> Chassis::uses_userspace() const {
  return datapaths_.empty() ? std::nullopt : std::optional(datapaths_.contains("netdev"));
}

bool Chassis::is_unknown(const std::string& name) const {
  return knows_all_ && !is_stopped(name) && !nodes_.contains(node_called(name));
}

bool Chassis::any_is_up(const std::string& names) const {
  return std::ranges::any_of(split(names, ','), [&](const std::string& name) { return is_up(name); });
}

Equipment Chassis::equipment_of(const std::string& node) const {
  const auto found = nodes_.find(node);
  if (found == nodes_.end()) return of_unknown_nodes_;
  Equipment equipment{.with_own_mac = found->second.with_own_mac};
  std::ranges::set_difference(mapped_, found->second.physnets,
                              std::inserter(equipment.unmapped, equipment.unmapped.end()));
  return equipment;
}

bool Chassis::lacks_own_mac(const std::string& physnet, const std::string& except) const {
  return std::ranges::any_of(hosts_, [&](const std::string& node) {
    const Equipment equipment = equipment_of(node);
    return node != except && !equipment.unmapped.contains(physnet) &&
           !equipment.with_own_mac.contains(physnet);
  });
}

bool Chassis::suits(const std::string& node, const Switch& on) const {
  const Equipment equipment = equipment_of(node);
  return on.localnets.empty() || std::ranges::any_of(on.localnets, [&](const Localnet& localnet) {
           return !equipment.unmapped.contains(localnet.physnet);
         });
}

std::optional<int> Chassis::mtu_of(const std::string& physnet) const {
  const auto found = mtus_.find(physnet);
  return found == mtus_.end() ? std::nullopt : std::optional(found->second);
}

bool Chassis::is_equipped_like(const Chassis& other) const {
  const auto has_same = [&](const std::string& node) {
    return equipment_of(node) == other.equipment_of(node);
  };
  const auto kinds = [](const Chassis& chassis) {
    std::map<Equipment, int> counts;  // no placement needs more than three nodes of one kind
    for (const std::string& node : chassis.hosts_) {
      int& count = counts[chassis.equipment_of(node)];
      count = std::min(count + 1, 3);
    }
    return counts;
  };
  const auto is_in_both = [&](const std::string& node) { return std::ranges::count(other.hosts_, node) > 0; };
  return std::tie(encap_, datapaths_, mtus_) == std::tie(other.encap_, other.datapaths_, other.mtus_) &&
         kinds(*this) == kinds(other) && std::ranges::all_of(hosts_, [&](const std::string& node) {
           return !is_in_both(node) || has_same(node);
         });
}

}  // namespace kiln::checks
