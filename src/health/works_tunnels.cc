#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>

#include "base/address.h"
#include "base/option_flag.h"
#include "base/text.h"
#include "health/tunnel_summary.h"
#include "health/works_parts.h"
#include "model/silence.h"
#include "resources/daemon_status.h"
#include "resources/nb/overlay_networks.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/ovs/unwanted_chassis.h"

// ovn-controller makes a tunnel to each endpoint of every other chassis that is registered, whatever it
// binds, but for those that share no transport zone with it (ovn-controller(8), ovn-transport-zones). Its
// port says whom it leads to: external_ids:ovn-chassis-id is the chassis' name, "@" and the endpoint.

namespace kiln::health {

using namespace resources;

namespace {

/// A chassis whose tunnels are checked. Each pair of them is compared, so this holds what a comparison needs.
struct TunnelEnd {
  const NodeSpec* node;
  std::vector<std::string> zones;
  std::vector<std::string> ips;
};

class TunnelJudge {
 public:
  TunnelJudge(const Context& context, std::vector<Finding>& troubles)
      : context_(context), facts_(context.facts), troubles_(troubles) {}

  void judge() {
    for (const Finding& trouble : troubles_)
      if (trouble.resource.kind == kChassisKind) told_.insert(trouble.host);
    for (const NodeSpec* node : context_.nodes_with("chassis"))
      if (works_so_far(*node)) {
        index_.emplace(node->name, ends_.size());
        ends_.push_back({node, split(key(*node, "ovn-transport-zones"), ','), node->encap_ips()});
      }
    for (const TunnelEnd& near : ends_) {
      const NodeSpec* from = near.node;
      const auto tunnels = tunnels_of(*from);
      if (!tunnels) continue;
      std::map<std::string, std::vector<HostName>> cut_off;  // by network
      for (std::size_t at = 0; at < ends_.size(); ++at) {
        const NodeSpec* to = ends_[at].node;
        if (to == from) continue;
        if (share_a_zone(near, ends_[at]))
          judge_pair(*from, ends_[at], (*tunnels)[at]);
        else if (pings(*from, *to))
          troubles_.push_back(
              {chassis_id(from->name), from->name,
               "a configured check needs a tunnel to " + to->name +
                   ", but the nodes share no transport zone (external_ids:ovn-transport-zones)",
               "give the nodes a common zone, or run `ovs-vsctl remove open . external_ids "
               "ovn-transport-zones` on both"});
        else if (const std::string network = networks().shared_by(from->name, to->name); !network.empty())
          cut_off[network].push_back(to->name);
      }
      for (const auto& [network, hosts] : cut_off)
        troubles_.push_back({chassis_id(from->name), from->name,
                             network + " needs a tunnel to " + hosts_in_short(hosts) +
                                 ", but the nodes share no transport zone (external_ids:ovn-transport-zones)",
                             "give the nodes a common zone, or run `ovs-vsctl remove open . external_ids "
                             "ovn-transport-zones` on all of them",
                             Passing::by_hand});
    }
  }

 private:
  using Tunnels = std::vector<std::vector<TunnelSeen>>;  ///< by the index of the other end in ends_

  /// Computed on first use: most deployments have no transport zones.
  const OverlayNetworks& networks() {
    if (!networks_) networks_.emplace(context_);
    return *networks_;
  }

  void add(const NodeSpec& node, std::string seen) {
    troubles_.push_back({chassis_id(node.name), node.name, std::move(seen),
                         "run `ovn-appctl -t ovn-controller recompute` on that node; if the problem remains, "
                         "check `journalctl -u ovn-controller` and `ovs-vsctl show`"});
  }

  /// It answers, has no change that would tell it, and others know it as the file has it.
  bool works_so_far(const NodeSpec& node) const {
    if (!node.stays() || node.drained() || told_.contains(node.name)) return false;
    if (!encaps_are_written(facts_, node)) return false;
    if (!facts_.seen<HostSeen>(node.name, HostLook{}) || !is_active(facts_, node.name, kSwitchUnit) ||
        !is_active(facts_, node.name, kControllerUnit))
      return false;
    if (context_.desired.has_external_databases()) return true;  // that it is connected is all that tells
    return row_named(facts_, kCluster, chassis_look(), node.name) != nullptr;
  }

  std::string key(const NodeSpec& node, const std::string& name) const {
    const ovsdb::Value* external_ids = switch_external_ids(facts_, node.name);
    if (!external_ids) return {};
    if (const auto own = external_ids->at(name + '-' + node.name)) return *own;
    return external_ids->at(name).value_or("");
  }

  /// A check is from a workload of the one to one of the other.
  bool pings(const NodeSpec& from, const NodeSpec& to) const {
    const auto is_on = [&](const std::string& workload, const NodeSpec& node) {
      const auto found = context_.desired.workloads.find(workload);
      return found != context_.desired.workloads.end() && found->second.node == node.name;
    };
    return std::ranges::any_of(context_.desired.checks, [&](const CheckSpec& check) {
      return is_on(check.from, from) && is_on(check.to, to);
    });
  }

  /// True if tunnels are made between the two.
  static bool share_a_zone(const TunnelEnd& from, const TunnelEnd& to) {
    if (from.zones.empty() && to.zones.empty()) return true;
    return std::ranges::any_of(from.zones, [&](const std::string& zone) {
      return std::ranges::find(to.zones, zone) != to.zones.end();
    });
  }

  /// Nothing where it is not known, or where one port serves all.
  std::optional<Tunnels> tunnels_of(const NodeSpec& node) {
    const auto* ports = facts_.seen<RowsSeen>(node.name, ports_look());
    const auto* interfaces = facts_.seen<RowsSeen>(node.name, interfaces_look());
    if (!ports || !interfaces || turns_on(key(node, "ovn-enable-flow-based-tunnels"))) return std::nullopt;
    Tunnels tunnels(ends_.size());
    for (const TunnelSeen& tunnel : summarised_tunnels(facts_, node.name))
      if (const auto end = index_.find(tunnel.chassis); end != index_.end())
        tunnels[end->second].push_back(tunnel);
    for (const auto& [name, uuid] : ports->names()) {
      const auto id = column(ports->rows().at(uuid), "external_ids").at("ovn-chassis-id");
      const auto interface = interfaces->names().find(name);
      if (!id || interface == interfaces->names().end()) continue;
      const ovsdb::Row& row = interfaces->rows().at(interface->second);
      const HostName to = id->substr(0, id->find('@'));
      const std::string* remote_ip = column(row, "options").find("remote_ip");
      if (const auto end = index_.find(to); end != index_.end())
        tunnels[end->second].push_back(
            {end->first, name, remote_ip ? std::string_view(*remote_ip) : "nowhere"});
      judge_port(node, to, name, row);
    }
    return tunnels;
  }

  /// ovs-vswitchd.conf.db(5), Interface: `error`, `ofport`, and `bfd_status`, which is empty without BFD.
  void judge_port(const NodeSpec& from, const HostName& to, const std::string& name, const ovsdb::Row& row) {
    const auto node = context_.desired.nodes.find(to);
    if (node == context_.desired.nodes.end() || !works_so_far(node->second)) return;
    const std::string error = column(row, "error").as_string().value_or("");
    const std::string tunnel = "tunnel " + name + " to " + to;
    if (!error.empty() || column(row, "ofport").as_integer() == -1)
      add(from, "Open vSwitch has no port for " + tunnel + (error.empty() ? "" : ": " + error));
    else if (column(row, "bfd_status").at("state") == "down")
      troubles_.push_back({chassis_id(from.name), from.name, "BFD reports that " + tunnel + " is down",
                           "check the underlay network between the two nodes; the `tunnels` check of `kiln "
                           "doctor` tests it"});
  }

  void judge_pair(const NodeSpec& from, const TunnelEnd& end, const std::vector<TunnelSeen>& tunnels) {
    const NodeSpec& to = *end.node;
    const std::vector<std::string>& wanted = end.ips;
    if (std::ranges::equal(tunnels, wanted, {}, &TunnelSeen::remote_ip)) return;
    std::set<std::string> there;
    bool elsewhere = false;
    for (const TunnelSeen& tunnel : tunnels) {
      const std::string port(tunnel.port);
      const std::string remote_ip = normal_words(std::string(tunnel.remote_ip));
      there.insert(remote_ip);
      if (std::ranges::find(wanted, remote_ip) != wanted.end()) continue;
      elsewhere = true;
      add(from, "tunnel " + port + " to " + to.name + " points to " + remote_ip +
                    ", but the configuration has " + join(wanted, ", "));
    }
    for (const std::string& ip : wanted)
      if (!elsewhere && !there.contains(ip)) add(from, "br-int has no tunnel to " + to.name + " at " + ip);
  }

  const Context& context_;
  const Facts& facts_;
  std::vector<Finding>& troubles_;
  std::set<HostName> told_;
  std::vector<TunnelEnd> ends_;
  std::unordered_map<std::string_view, std::size_t> index_;  ///< into ends_, by name
  std::optional<OverlayNetworks> networks_;
};

}  // namespace

bool encaps_are_written(const Facts& facts, const NodeSpec& node) {
  const ovsdb::Value* external_ids = switch_external_ids(facts, node.name);
  const auto holds = [&](const char* key, const std::vector<std::string>& wanted) {
    return elements_of(external_ids->at(key).value_or("")) == elements_of(join(wanted, ","));
  };
  return !external_ids ||
         (holds("ovn-encap-ip", node.encap_ips()) && holds("ovn-encap-type", node.encap.types));
}

void add_tunnel_troubles(const Context& context, std::vector<Finding>& troubles) {
  TunnelJudge(context, troubles).judge();
}

}  // namespace kiln::health
