#include "health/link_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "base/text.h"
#include "network/rules.h"
#include "resources/bgp/bgp.h"
#include "resources/nb/rows.h"
#include "resources/ovs/bridge_ports.h"
#include "resources/ovs/host_links.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/shared_list.h"
#include "resources/ovs/unwanted_bridge.h"

namespace kiln::health {
namespace {

using resources::Context, resources::HeldAddress, resources::HostLinks;

/// The row that refers to `of` in this column, or null.
const std::pair<const Uuid, ovsdb::Row>* holder_of(const Uuid& of, const RowsSeen& rows,
                                                   const std::string& name) {
  for (const auto& row : rows.rows())
    if (std::ranges::count(column(row.second, name).as_uuids(), of) > 0) return &row;
  return nullptr;
}

/// Where Open vSwitch has an interface. Both are null if it does not.
struct SwitchPlace {
  const ovsdb::Row* port = nullptr;  ///< of the interface's name, or a bond
  const ovsdb::Row* bridge = nullptr;
};

class PortCheck {
 public:
  PortCheck(const Context& context, const NodeSpec& node, const HostSeen& host, Diags& diags)
      : context_(context), node_(node), host_(host), links_(context.facts, node.name), diags_(diags) {}

  void check(const BridgeSpec& bridge, const std::string& port) {
    const Span& place = bridge.places.at(bridge.interfaces_key());
    const LinkSeen* link = host_.find_link(port);
    // A bond exists to survive the loss of a member. One that it has already is therefore no mistake.
    if (link == nullptr && bridge.has_bond() && place_in_switch(port).bridge != nullptr) return;
    if (link == nullptr) {
      diags_.error("missing-interface", place, node_.name + " has no interface `" + port + '`').help =
          (port.contains('.') ? "the host's network setup must create a VLAN link; " : "") + unused();
      return;
    }
    const std::vector<HeldAddress> cut = cut_by_adding(bridge, port);
    if (refuses_needed_address(bridge, *link, cut)) return;
    const std::string start = '`' + port + "` on " + node_.name;
    warn_of_mtu(bridge, *link);
    if (const std::string use = bridge.of_bgp ? resources::use_of_link(context_.facts, node_, *link) : "";
        !use.empty()) {
      diags_
          .error("interface-in-use", place,
                 start + " has " + use + ", which would stop working if BGP used the interface")
          .help = unused();
    } else if (const std::string owner = owner_of(*link); !owner.empty()) {
      diags_
          .error("interface-in-use", place,
                 start + " is already a port of `" + owner + "`, so it cannot become a port of " +
                     table_of(bridge))
          .help = "remove it from `" + owner + "` if nothing needs it there; " + unused();
    } else if (std::ranges::count(cut, port, &HeldAddress::link) > 0) {
      diags_
          .warning("interface-in-use", place,
                   start + " has " + join(link->addresses, " and ") +
                       ", which will stop working when the interface becomes a port of `" + bridge.name + '`')
          .help = "remove the address from `" + port +
                  "` in the host's network configuration; to keep it, make it the bridge's `address`";
    }
  }

  void warn_of_host_setup(const BridgeSpec& bridge) {
    const std::vector<std::string> wanted = links_.plugged(bridge).interfaces();
    const std::set<std::string> now = links_.nics_of(bridge.name);
    const bool adds_port =
        std::ranges::any_of(wanted, [&](const std::string& one) { return !now.contains(one); });
    const bool sets_mtu =
        bridge.mtu && bridge.mtu != resources::managed_mtu(context_.facts, node_.name, bridge.name);
    const std::set<std::string> later = links_.with(bridge).nics_of(bridge.name);
    for (const std::string& nic : later)
      if (adds_port && std::ranges::count(wanted, nic) == 0) {
        diags_
            .warning("bridge-of-host-setup", bridge.places.at(bridge.interfaces_key()),
                     fmt::format("`{}` on {} keeps its unmanaged port `{}`, so a second port joins two "
                                 "networks or makes a loop",
                                 bridge.name, node_.name, nic))
            .help = "if `" + nic + "` is a NIC, make it the `port`, or remove it from the bridge";
        return;
      }
    if ((!adds_port && !sets_mtu) || !resources::outlives_configuration(context_, node_, bridge.name)) return;
    diags_
        .warning("bridge-of-host-setup", bridge.places.at(adds_port ? bridge.interfaces_key() : "mtu"),
                 "the network setup of " + node_.name + " may create `" + bridge.name +
                     "` again at boot, without this change")
        .help = "make the same change in the host's network setup";
  }

 private:
  std::string table_of(const BridgeSpec& bridge) const {
    return bridge.of_bgp ? "a BGP bridge" : "[nodes." + node_.name + ".bridges." + bridge.name + "]";
  }

  /// A VLAN link is limited by the link below it, and kiln does not change a Linux bridge that it joins. The
  /// limit of a NIC shows only once Open vSwitch has asked for more.
  void warn_of_mtu(const BridgeSpec& bridge, const LinkSeen& port) {
    if (!bridge.mtu) return;
    const LinkSeen* limit = port.kind == LinkKind::vlan ? host_.find_link(port.lower) : nullptr;
    if (links_.joins(bridge) ||
        (limit == nullptr && resources::managed_mtu(context_.facts, node_.name, port.name) == bridge.mtu))
      limit = &port;
    if (limit == nullptr || limit->mtu >= *bridge.mtu) return;
    diags_
        .warning("mtu-above-host-link", bridge.places.at("mtu"),
                 fmt::format("`{}` on {} carries only {} bytes, not {}", port.name, node_.name, limit->mtu,
                             *bridge.mtu))
        .help = "raise the MTU of " + limit->name + " in the host's network setup, or lower `mtu`";
  }

  /// What this interface takes away, apart from the other changes to its bridge.
  std::vector<HeldAddress> cut_by_adding(const BridgeSpec& bridge, const std::string& port) const {
    BridgeSpec others = links_.plugged(bridge);
    if (others.port != bridge.port) return {};
    others.port.clear();
    others.bond.interfaces.clear();
    for (const std::string& nic : links_.nics_of(bridge.name)) others.bond.interfaces.push_back(nic);
    const HostLinks before = links_.with(others);
    others.bond.interfaces.push_back(port);
    return before.cut_by(links_.with(others));
  }

  /// kiln needs its SSH address and the node's `address` where they are. A bridge may take over an endpoint.
  bool refuses_needed_address(const BridgeSpec& bridge, const LinkSeen& port, std::vector<HeldAddress> cut) {
    const std::string& ssh = host_.ssh_address;
    // Such a link cannot be a port either way, but this is the more important reason.
    if (!port.master.empty() && port.master != "ovs-system" && links_.below(ssh).contains(port.name))
      cut.push_back({ssh + '/', host_.link_of(ssh)->name});
    const std::vector<std::string> endpoints = node_.encap_ips();
    for (const HeldAddress& one : cut) {
      const std::string ip = one.ip();
      const bool is_lost_endpoint = context_.placement.has(node_.name, "chassis") &&
                                    std::ranges::count(endpoints, ip) > 0 &&
                                    !resources::planned_links(context_, node_).carries(ip);
      const bool is_own = ip == node_.address && !node_.bridges.contains(one.link) &&
                          !resources::unwanted_bridges(context_, node_).contains(one.link);
      const char* use = ip == ssh          ? "kiln's SSH connection to"
                        : is_own           ? "the address of"
                        : is_lost_endpoint ? "the tunnel endpoint of"
                                           : nullptr;
      if (use == nullptr) continue;
      Diag& diag = diags_.error(
          ip == ssh ? "interface-carries-ssh" : "interface-in-use", bridge.places.at(bridge.interfaces_key()),
          fmt::format("`{}` carries {} {} ({}{}), so it cannot become a port of {}", port.name, use,
                      node_.name, ip, one.link == port.name ? "" : " on `" + one.link + '`',
                      table_of(bridge)));
      const bool is_way_in = ip == ssh || is_own;
      diag.notes.push_back(
          {is_way_in ? "the host would become unreachable" : "the node would lose its tunnels", {}});
      if (is_way_in && !bridge.of_bgp) diag.notes.push_back({ways_to_share(one.link), {}});
      diag.help = unused();
      return true;
    }
    return false;
  }

  std::string ways_to_share(const std::string& link) const {
    if (host_.find_link(link)->kind == LinkKind::bridge)
      return "to share the Linux bridge, set port = \"" + link +
             "\", without the host's address as `address`";
    if (resources::row_named(context_.facts, node_.name, resources::bridges_look(), link) != nullptr)
      return fmt::format(
          "to share the Open vSwitch bridge, name this table [nodes.{}.bridges.{}], and set `adopt = true` "
          "in [cluster]",
          node_.name, link);
    return fmt::format(
        "to share the link, first change the host's network setup: add a VLAN link such as {0}.100 and use "
        "it as `port` with no `vlan` on the uplink, or move the address to a Linux bridge on {0} and use "
        "that bridge as `port`; see \"Host "
        "layouts\" in docs/guides/hosts.md",
        link);
  }

  SwitchPlace place_in_switch(const std::string& interface) const {
    const auto* interfaces = context_.facts.seen<RowsSeen>(node_.name, resources::interfaces_look());
    const auto* ports = context_.facts.seen<RowsSeen>(node_.name, resources::ports_look());
    const auto* bridges = context_.facts.seen<RowsSeen>(node_.name, resources::bridges_look());
    if (interfaces == nullptr || ports == nullptr || bridges == nullptr) return {};
    const auto found = interfaces->names().find(interface);
    if (found == interfaces->names().end()) return {};
    const auto* port = holder_of(found->second, *ports, "interfaces");
    const auto* bridge = port != nullptr ? holder_of(port->first, *bridges, "ports") : nullptr;
    return bridge != nullptr ? SwitchPlace{&port->second, &bridge->second} : SwitchPlace{};
  }

  /// The bridge, bond or VRF that has the link as a port, or "" if there is none or kiln manages it.
  std::string owner_of(const LinkSeen& link) const {
    if (link.master != "ovs-system" && !link.master.empty()) return link.master;
    const auto [port, bridge] = place_in_switch(link.name);
    if (bridge == nullptr) return "";
    const std::string& cluster = context_.desired.cluster.name;
    // An interface has one row, so no other port can have it while a bond does.
    if (text_in(*port, "name") != link.name && !resources::is_of(*port, cluster))
      return text_in(*port, "name");
    const bool is_managed =
        node_.bridges.contains(text_in(*bridge, "name")) || resources::is_of(*bridge, cluster);
    return is_managed ? "" : text_in(*bridge, "name");
  }

  /// Names the links that carry nothing and are in no bridge.
  std::string unused() const {
    std::set<std::string> used = links_.below(host_.ssh_address);
    for (const LinkSeen& link : host_.links) used.insert(link.master);
    for (const auto& [name, bridge] : node_.bridges)
      for (const std::string& interface : bridge.interfaces()) used.insert(interface);
    std::vector<std::string> names;
    for (const LinkSeen& link : host_.links)
      if (link.name != "lo" && link.addresses.empty() && link.master.empty() && !used.contains(link.name) &&
          place_in_switch(link.name).bridge == nullptr && !link.name.starts_with("ovs-") &&
          !link.name.starts_with("br-"))
        names.push_back(link.name);
    return names.empty() ? node_.name + " has no other unused interface"
                         : "unused interfaces on " + node_.name + ": " + join(names, ", ");
  }

  const Context& context_;
  const NodeSpec& node_;
  const HostSeen& host_;
  HostLinks links_;
  Diags& diags_;
};

}  // namespace

void check_bridge_ports(const Context& context, const NodeSpec& node, Diags& diags) {
  const auto* host = context.facts.seen<HostSeen>(node.name, HostLook{});
  if (host == nullptr || node.bridges.empty()) return;
  PortCheck ports(context, node, *host, diags);
  for (const auto& [name, bridge] : node.bridges) {
    for (const std::string& port : bridge.interfaces()) ports.check(bridge, port);
    ports.warn_of_host_setup(bridge);
  }
}

DivertedVlans diverted_vlans(const Context& context, const NodeSpec& node, bool as_configured) {
  const auto* host = context.facts.seen<HostSeen>(node.name, HostLook{});
  if (host == nullptr || std::ranges::count(host->links, LinkKind::vlan, &LinkSeen::kind) == 0) return {};
  std::map<std::string, std::string> bridges;  // by physnet
  for (const std::string& mapping : resources::list_elements(
           resources::switch_external_id(context.facts, node.name, resources::kBridgeMappings)))
    bridges[mapping.substr(0, mapping.find(':'))] = mapping.substr(mapping.find(':') + 1);
  for (const auto& [name, bridge] : node.bridges)
    if (as_configured && !bridge.physnet.empty()) bridges[bridge.physnet] = name;
  const HostLinks links =
      as_configured ? resources::planned_links(context, node) : HostLinks(context.facts, node.name);
  DivertedVlans diverted;
  for (const auto& [physnet, bridge] : bridges)
    for (const auto& [vlan, link] : links.diverted_vlans(bridge)) diverted[{physnet, vlan}] = link;
  return diverted;
}

void check_planned_vlans(const Context& context, Diags& diags) {
  network::Environment planned;
  for (const NodeSpec* node : context.nodes_with("chassis"))
    if (DivertedVlans vlans = diverted_vlans(context, *node, true); !vlans.empty()) {
      for (const auto& [segment, link] : diverted_vlans(context, *node, false)) vlans.erase(segment);
      planned.chassis[node->name].diverted = std::move(vlans);
    }
  if (planned.chassis.empty()) return;
  const network::Model model(context.desired);
  network::Report report(model, &planned);
  network::check_physnets(report);
  for (const network::RowFinding& finding : report.findings)
    if (finding.slug == "vlan-taken-by-host") diags.add(finding.diag_with_notes());
}

}  // namespace kiln::health
