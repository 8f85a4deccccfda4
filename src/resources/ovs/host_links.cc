#include "resources/ovs/host_links.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/address.h"
#include "pki/digest.h"
#include "resources/nb/rows.h"
#include "resources/ovs/bridge_ports.h"
#include "resources/ovs/rows.h"

namespace kiln::resources {

JoinLinks::JoinLinks(const std::string& linux_bridge) {
  constexpr std::size_t kRoom = 9;  // of the 15 bytes of a link's name
  const std::string suffix =
      linux_bridge.size() <= kRoom ? linux_bridge : pki::sha256(linux_bridge).substr(0, kRoom);
  port = "kiln-" + suffix;
  member = "vethk-" + suffix;
}

bool JoinLinks::are(const std::string& port, const std::string& member) {
  const JoinLinks pair(port.substr(port.find('-') + 1));
  return pair.port == port && pair.member == member;
}

HostLinks::HostLinks(const Facts& facts, const HostName& host) {
  if (const auto* seen = facts.seen<HostSeen>(host, HostLook{})) host_ = *seen;
  const auto* bridges = facts.seen<RowsSeen>(host, bridges_look());
  if (bridges == nullptr) return;
  for (const auto& [name, uuid] : bridges->names()) {
    if (name == kIntegrationBridge) continue;
    const ovsdb::Row& bridge = bridges->rows().at(uuid);
    Switch& one = switches_[name];
    if (text_in(bridge, "datapath_type") == "netdev") one.datapath = "netdev";
    one.own.insert(name);
    for (const Uuid& port_uuid : column(bridge, "ports").as_uuids()) {
      const ovsdb::Row* port = find_row(facts.seen<RowsSeen>(host, ports_look()), port_uuid);
      if (port == nullptr) continue;
      for (const auto& [interface, row_id] : interfaces_of_port(facts, host, *port)) {
        const ovsdb::Row& row = facts.seen<RowsSeen>(host, interfaces_look())->rows().at(row_id);
        const std::string& type = text_in(row, "type");
        (type == "internal" ? one.own : type == "patch" ? one.patches : one.nics).insert(interface);
        if (type == "patch") one.patch_peers.insert(column(row, "options").at("peer").value_or(""));
        if (column(*port, "external_ids").at(kOwnerKey)) one.managed.insert(interface);
      }
    }
  }
}

HostLinks HostLinks::with(const BridgeSpec& bridge) const {
  HostLinks later = *this;
  const std::vector<std::string> nics = plugged(bridge).interfaces();
  for (auto& [name, other] : later.switches_)
    for (const std::string& nic : nics) other.nics.erase(nic);
  const auto [entry, is_new] = later.switches_.try_emplace(bridge.name);
  Switch& own = entry->second;
  // Open vSwitch creates the internal links again for another datapath.
  if (!is_new && own.datapath != bridge.datapath) later.delete_links(own.own);
  own.datapath = bridge.datapath;
  own.own.insert(bridge.name);
  std::erase_if(own.nics, [&](const std::string& nic) { return own.managed.contains(nic); });
  own.nics.insert(nics.begin(), nics.end());

  const auto link_named = [&](const std::string& name) -> LinkSeen& {
    std::vector<LinkSeen>& links = later.host_.links;
    const auto found = std::ranges::find(links, name, &LinkSeen::name);
    return found != links.end() ? *found
                                : links.emplace_back(LinkSeen{.name = name, .mac = "", .addresses = {}});
  };
  std::vector<std::string> sized = nics;
  sized.push_back(bridge.name);
  // The links on top follow a lower MTU, but not a higher one.
  for (const std::string& name : later.with_uppers(std::move(sized)))
    if (bridge.mtu && later.find(name) != nullptr)
      link_named(name).mtu = std::min(later.find(name)->mtu, *bridge.mtu);
  if (!bridge.address.empty()) link_named(bridge.name).addresses.push_back(bridge.address);
  if (joins(bridge)) {
    const JoinLinks pair(bridge.port);
    link_named(pair.port).lower = pair.member;
    link_named(pair.member).lower = pair.port;
    link_named(pair.member).master = bridge.port;
  }
  return later;
}

HostLinks HostLinks::without(const std::string& bridge) const {
  HostLinks later = *this;
  const auto deleted = later.switches_.extract(bridge);
  later.delete_links(deleted ? deleted.mapped().own : std::set{bridge});
  return later;
}

bool HostLinks::joins(const BridgeSpec& bridge) const {
  if (bridge.port.empty() || bridge.of_bgp) return false;
  const LinkSeen* link = host_.find_link(bridge.port);
  if (link != nullptr && link->kind != LinkKind::bridge) return false;
  if (is_taken(JoinLinks(bridge.port).port)) return true;
  if (link == nullptr || is_taken(link->name) || std::ranges::count(link->addresses, bridge.address) > 0)
    return false;
  return std::ranges::any_of(with_uppers({link->name}), [&](const std::string& name) {
    return !host_.find_link(name)->addresses.empty();
  });
}

BridgeSpec HostLinks::plugged(BridgeSpec bridge) const {
  if (joins(bridge)) bridge.port = JoinLinks(bridge.port).port;
  return bridge;
}

std::string HostLinks::joined_by(const std::string& port) const {
  const LinkSeen* link = host_.find_link(port);
  const LinkSeen* member = link != nullptr && is_veth(*link) ? host_.find_link(link->lower) : nullptr;
  return member != nullptr && JoinLinks(member->master).port == port ? member->master : "";
}

std::set<std::string> HostLinks::nics_of(const std::string& bridge) const {
  const auto own = switches_.find(bridge);
  return own == switches_.end() ? std::set<std::string>() : own->second.nics;
}

std::set<std::string> HostLinks::below(const std::string& ip) const {
  std::set<std::string> found;
  std::vector<std::string> next;
  if (const LinkSeen* top = host_.link_of(ip)) next.push_back(top->name);
  while (!next.empty()) {
    const std::string name = std::move(next.back());
    next.pop_back();
    if (found.insert(name).second) std::ranges::move(lowers(name), std::back_inserter(next));
  }
  return found;
}

bool HostLinks::may_carry_ssh(const BridgeSpec& bridge) const {
  const LinkSeen* own = host_.link_of(ssh_address());
  if (own == nullptr) return false;
  // A host whose address has no network of its own is routed, and may use links without addresses.
  const auto is_alone = [&](const std::string& address) {
    return address == ssh_address() + (address.contains(':') ? "/128" : "/32");
  };
  if (own->name == "lo" || std::ranges::any_of(own->addresses, is_alone))
    return !bridge.interfaces().empty() || !nics_of(bridge.name).empty();
  // Packets to a router, or into a tunnel, which has no MAC address, may leave by any link with an address.
  const auto peer = IpAddress::parse(host_.ssh_peer);
  const bool is_direct =
      !peer || (!own->mac.empty() && std::ranges::any_of(own->addresses, [&](const std::string& text) {
        const auto network = IpInterface::parse(text);
        return network && network->contains(*peer);
      }));
  std::set<std::string> path = below(ssh_address());
  for (const LinkSeen& link : host_.links)
    if (!is_direct && !link.addresses.empty())
      path.merge(below(HeldAddress{link.addresses.front(), link.name}.ip()));
  std::set<std::string> touched = nics_of(bridge.name);
  for (const std::string& name : bridge.interfaces()) touched.insert(name);
  touched.insert(bridge.name);
  return std::ranges::find_first_of(touched, path) != touched.end();
}

bool HostLinks::carries(const std::string& ip) const {
  return std::ranges::any_of(host_.links, [&](const LinkSeen& link) {
    const auto is_it = [&](const std::string& address) { return address.starts_with(ip + '/'); };
    return std::ranges::any_of(link.addresses, is_it) && works(link.name);
  });
}

std::vector<HeldAddress> HostLinks::cut_by(const HostLinks& later) const {
  std::vector<HeldAddress> cut;
  for (const LinkSeen& link : host_.links) {
    if (link.addresses.empty() || !works(link.name)) continue;
    const LinkSeen* next = later.host_.find_link(link.name);
    const bool still_works = next != nullptr && later.works(link.name);
    for (const std::string& address : link.addresses)
      if (!still_works || std::ranges::count(next->addresses, address) == 0)
        cut.push_back({address, link.name});
  }
  return cut;
}

std::map<int, std::vector<std::string>> HostLinks::narrowed_by(const HostLinks& later) const {
  std::map<int, std::vector<std::string>> narrowed;
  for (const LinkSeen& link : host_.links)
    if (const LinkSeen* next = later.find(link.name);
        next != nullptr && next->mtu != 0 && next->mtu < link.mtu &&
        (!link.addresses.empty() || !link.master.empty() || is_taken(link.name)))
      narrowed[next->mtu].push_back(link.name);
  return narrowed;
}

std::optional<HeldAddress> HostLinks::ssh_cut_by(const HostLinks& later) const {
  for (HeldAddress& one : cut_by(later))
    if (one.ip() == ssh_address()) return std::move(one);
  return std::nullopt;
}

std::map<int, std::string> HostLinks::diverted_vlans(const std::string& bridge) const {
  const auto own = switches_.find(bridge);
  if (own == switches_.end()) return {};
  std::map<int, std::string> diverted;
  const auto add_vlans_on = [&](const std::string& name) {
    for (const LinkSeen& link : host_.links)
      if (link.vlan != 0 && link.lower == name) diverted.emplace(link.vlan, link.name);
  };
  std::vector<std::string> masters;
  for (const std::string& nic : own->second.nics) {
    // The userspace datapath gets a copy of each frame before the VLAN links do.
    if (own->second.datapath == "system") add_vlans_on(nic);
    const LinkSeen* link = host_.find_link(nic);
    // A Linux bridge forwards frames to its ports without asking its own VLAN links.
    masters.push_back(link != nullptr && is_veth(*link) ? host_.find_link(link->lower)->master : nic);
  }
  for (std::size_t at = 0; at < masters.size(); ++at)
    for (const LinkSeen& link : host_.links)
      if (!link.master.empty() && link.master != "ovs-system" && link.master == masters[at]) {
        add_vlans_on(link.name);
        if (std::ranges::count(masters, link.name) == 0) masters.push_back(link.name);
      }
  return diverted;
}

std::vector<std::string> HostLinks::with_uppers(std::vector<std::string> names) const {
  for (std::size_t at = 0; at < names.size(); ++at)
    for (const LinkSeen& link : host_.links)
      if (link.lower == names[at] && !is_veth(link) && std::ranges::count(names, link.name) == 0)
        names.push_back(link.name);
  return names;
}

const HostLinks::Switch* HostLinks::switch_of(const std::string& interface) const {
  for (const auto& [name, one] : switches_)
    if (one.own.contains(interface)) return &one;
  return nullptr;
}

bool HostLinks::is_taken(const std::string& link) const {
  return std::ranges::any_of(switches_, [&](const auto& named) { return named.second.nics.contains(link); });
}

bool HostLinks::is_veth(const LinkSeen& link) const {
  const LinkSeen* peer = link.lower.empty() ? nullptr : host_.find_link(link.lower);
  return peer != nullptr && peer->lower == link.name;
}

std::vector<std::string> HostLinks::lowers(const std::string& name) const {
  std::vector<std::string> names;
  if (const Switch* own = switch_of(name)) {
    names.assign(own->nics.begin(), own->nics.end());
    for (const auto& [bridge, other] : switches_)
      if (std::ranges::find_first_of(other.patches, own->patch_peers) != other.patches.end() ||
          (&other == own && bridge != name))
        names.push_back(bridge);
  }
  for (const LinkSeen& link : host_.links) {
    if (link.master == name) names.push_back(link.name);
    if (link.name == name && !link.lower.empty()) names.push_back(link.lower);
  }
  return names;
}

bool HostLinks::leads_out(const std::string& name, std::set<std::string>& visited) const {
  if (!visited.insert(name).second) return false;
  const LinkSeen* link = host_.find_link(name);
  const bool is_switch = switch_of(name) != nullptr;
  const std::vector<std::string> next = lowers(name);
  if (!is_switch && (link == nullptr || next.empty() || is_veth(*link))) return true;
  const bool passes_taken = is_switch || link->kind == LinkKind::vlan;
  return std::ranges::any_of(next, [&](const std::string& lower) {
    return (passes_taken || !is_taken(lower)) && leads_out(lower, visited);
  });
}

bool HostLinks::works(const std::string& link) const {
  std::set<std::string> visited;
  return !is_taken(link) && leads_out(link, visited);
}

void HostLinks::delete_links(const std::set<std::string>& names) {
  const std::vector<std::string> all = with_uppers({names.begin(), names.end()});
  std::erase_if(host_.links, [&](const LinkSeen& link) { return std::ranges::count(all, link.name) > 0; });
}

}  // namespace kiln::resources
