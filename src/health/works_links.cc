#include <algorithm>
#include <set>

#include "base/text.h"
#include "health/works.h"
#include "health/works_parts.h"
#include "resources/ovs/host_links.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/ovs/unwanted_chassis.h"

// What carries packets on one host: links, by the kernel's own flags (ip-link(8)).

namespace kiln::health {

using namespace resources;

namespace {

class LinkJudge {
 public:
  LinkJudge(const Context& context, const NodeSpec& node, const HostSeen& host,
            std::vector<Finding>& troubles)
      : context_(context), node_(node), host_(host), troubles_(troubles) {}

  void judge() {
    if (context_.placement.has(node_.name, "switch") && is_active(context_.facts, node_.name, kSwitchUnit))
      for (const auto& [name, bridge] : node_.bridges) {
        if (!is_made(name)) continue;
        // A new port comes up when it is added.
        for (const std::string& port : bridge.interfaces())
          if (is_of_open_vswitch(port) || is_of_open_vswitch(JoinLinks(port).port))
            judge_link(bridge_id(node_.name, name), port);
        if (!bridge.address.empty()) judge_link(bridge_id(node_.name, name), name);
      }
    if (!context_.placement.has(node_.name, "chassis") || !has_peers(context_) ||
        !is_active(context_.facts, node_.name, kControllerUnit))
      return;
    for (const std::string& ip : node_.encap_ips()) judge_endpoint(ip);
  }

 private:
  void add(const ResourceId& id, std::string seen, std::string mend) {
    troubles_.push_back({id, node_.name, std::move(seen), std::move(mend), Passing::after_steps});
  }

  /// One that is not there is told by whoever wants it.
  void judge_link(const ResourceId& id, const std::string& name) {
    const LinkSeen* link = host_.find_link(name);
    if (!link || !judged_.insert(name).second) return;
    if (!link->up)
      add(id, "link " + name + " is down", "run `ip link set dev " + name + " up` on that node");
    else if (!link->carrier)
      add(id, "link " + name + " has no carrier",
          "check the cable and the device at the other end; `ip link show " + name +
              "` shows the link state");
  }

  /// One that is yet to be made brings its links up.
  bool is_made(const std::string& bridge) const {
    return row_named(context_.facts, node_.name, bridges_look(), bridge) != nullptr;
  }

  /// Where no link has the address, the bridge's change or an error of the file tells it. A loopback's
  /// address leaves by whatever link the routes say.
  void judge_endpoint(const std::string& ip) {
    std::vector<std::string> names;
    for (const LinkSeen& link : host_.links) {
      const auto is_it = [&](const std::string& held) { return held.substr(0, held.find('/')) == ip; };
      if (link.name != "lo" && std::ranges::any_of(link.addresses, is_it)) names.push_back(link.name);
    }
    const ResourceId id = chassis_id(node_.name);
    if (names.size() > 1)
      add(id, "encap address " + ip + " is on " + join(names, " and ") + " at the same time",
          "run `ip address delete` on that node for the link that should not have the address");
    if (names.size() != 1) return;
    if (node_.bridges.contains(names.front()) && !is_made(names.front())) return;
    judge_link(id, names.front());
    judge_mtu(id, ip);
    if (node_.integration_datapath() == "netdev" && !is_of_open_vswitch(names.front()))
      add(id,
          "encap address " + ip + " is on " + names.front() +
              ", which is not an Open vSwitch bridge, so the userspace datapath drops all tunnel traffic",
          in_userspace_encap_is_on_a_bridge(node_));
  }

  void judge_mtu(const ResourceId& id, const std::string& ip) {
    const auto& workloads = context_.desired.workloads;
    const auto by_mtu = [](const auto& named) { return named.second.mtu; };
    const auto largest = std::ranges::max_element(workloads, {}, by_mtu);
    const LinkSeen* link = underlay(node_, ip, host_);
    if (largest == workloads.end() || !link || !link->up) return;
    const int left = link->mtu - tunnel_overhead(node_, ip);
    if (left >= largest->second.mtu) return;
    add(id,
        "tunnels over " + link->name + " carry packets of up to " + std::to_string(left) +
            " bytes, but workload " + largest->first + " sends up to " + std::to_string(largest->second.mtu),
        "set an MTU of " + std::to_string(largest->second.mtu + tunnel_overhead(node_, ip)) + " on " +
            link->name + " and on the underlay network, or set `mtu = " + std::to_string(left) +
            "` for the workloads");
  }

  /// Not known is taken for yes.
  bool is_of_open_vswitch(const std::string& link) const {
    const auto* rows = context_.facts.seen<RowsSeen>(node_.name, interfaces_look());
    return !rows || rows->names().contains(link);
  }

  const Context& context_;
  const NodeSpec& node_;
  const HostSeen& host_;
  std::vector<Finding>& troubles_;
  std::set<std::string> judged_;
};

}  // namespace

std::string in_userspace_encap_is_on_a_bridge(const NodeSpec& node) {
  const auto bridge = std::ranges::find_if(node.bridges, [](const auto& named) {
    return !named.second.of_bgp && !named.second.interfaces().empty();
  });
  if (bridge == node.bridges.end())
    return "add [nodes." + node.name +
           ".bridges.br-phys] with a `port` and an `address`, and set `encap` to that address";
  const auto& [name, spec] = *bridge;
  if (spec.address.empty())
    return "add an `address` to [nodes." + node.name + ".bridges." + name +
           "], and set `encap` to that address";
  return "use only addresses of bridges in `encap`, such as " +
         spec.address.substr(0, spec.address.find('/')) + " of " + name;
}

int tunnel_overhead(const NodeSpec& node, const std::string& encap_ip) {
  const bool geneve = std::ranges::find(node.encap.types, "geneve") != node.encap.types.end();
  const bool v6 = encap_ip.find(':') != std::string::npos;
  return 14 + (geneve ? 16 : 8) + 8 + (v6 ? 40 : 20);
}

const LinkSeen* underlay(const NodeSpec& node, const std::string& encap_ip, const HostSeen& host) {
  const LinkSeen* link = host.link_of(encap_ip);
  if (!link) return nullptr;
  const auto bridge = node.bridges.find(link->name);
  if (bridge == node.bridges.end() || !link->up) return link;
  for (const std::string& name : bridge->second.interfaces()) {
    const LinkSeen* port = host.find_link(name);
    // A bond works while one of its members is down.
    if (port && (port->up ? port->mtu < link->mtu : !bridge->second.has_bond())) link = port;
  }
  return link;
}

void add_link_troubles(const Context& context, const NodeSpec& node, const HostSeen& host,
                       std::vector<Finding>& troubles) {
  LinkJudge(context, node, host, troubles).judge();
}

}  // namespace kiln::health
