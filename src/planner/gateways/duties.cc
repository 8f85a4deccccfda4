#include "planner/gateways/duties.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>
#include <variant>

#include "base/text.h"
#include "catalog/catalog.h"
#include "health/gateway_state.h"
#include "health/live_network.h"
#include "model/bgp.h"
#include "network/ports.h"
#include "network/routing_table.h"
#include "planner/chassis_rollout.h"
#include "resources/daemon_status.h"
#include "resources/nb/rows.h"
#include "resources/ovs/bridge_unit.h"
#include "resources/ovs/host_links.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/shared_list.h"
#include "resources/provider/object_name.h"

namespace kiln::planner {
namespace {

/// A probe that gets no answer takes three seconds.
constexpr std::size_t kMostNextHops = 6;

bool removes_mapping(const Change* change) {
  return change != nullptr && std::ranges::any_of(change->attributes, [](const AttributeChange& one) {
           const auto* from = one.from ? std::get_if<std::set<std::string>>(&*one.from) : nullptr;
           const auto* to = one.to ? std::get_if<std::set<std::string>>(&*one.to) : nullptr;
           return one.path.ends_with(resources::kBridgeMappings) && from != nullptr &&
                  (to == nullptr || !std::ranges::includes(*to, *from));
         });
}

Effect effect_of(const Step& step, const Plan& plan) {
  const auto has = [&]<typename Wanted>(Wanted /*type*/) {
    return std::ranges::any_of(step.actions,
                               [](const Action& one) { return std::holds_alternative<Wanted>(one); });
  };
  if (has(StopChassis{})) return Effect::stops;
  if (has(Reboot{}) || step.id.ends_with(":forget") ||
      (step.host == kCluster && !bgp_node_of(step.resources.front().name).empty()))
    return Effect::interrupts;
  if (step.risk != Risk::data_plane || step.resources.empty()) return Effect::sets_up;
  const ResourceId& id = step.resources.front();
  return id.kind.starts_with(kChassisKind) && !removes_mapping(plan.find_change(id)) ? Effect::changes
                                                                                     : Effect::interrupts;
}

HostName node_of(const Step& step, const Plan& plan) {
  if (step.resources.empty()) return step.host;
  const Change* const change =
      step.resources.size() == 1 ? plan.find_change(step.resources.front()) : nullptr;
  if (change == nullptr) return "";
  if (is_chassis_part(change->id) || change->id.kind == kOpenVswitchPackageKind) return change->host;
  return change->verb == Verb::update && catalog::find_row_kind(change->id.kind) != nullptr
             ? bgp_node_of(change->id.name)
             : "";
}

std::vector<Duty::Segment> segments_of(const network::Model& model, const network::Gateway& gateway) {
  std::vector<Duty::Segment> segments;
  const network::RoutingTable routes(model, *gateway.router);
  for (const network::Link* link : outer_links(model, gateway))
    for (const network::Row* localnet : model.localnets_of(*link->on))
      segments.push_back({physnet_of(*localnet), vlan_of(*localnet), mac_of(*link->router_port),
                          routes.next_hops_of(*link->router_port)});
  return segments;
}

void keep_common(std::vector<Duty::Segment>& segments, const std::vector<Duty::Segment>& later) {
  std::erase_if(segments, [&](Duty::Segment& segment) {
    const auto same = std::ranges::find_if(later, [&](const Duty::Segment& one) {
      return one.physnet == segment.physnet && one.vlan == segment.vlan;
    });
    if (same != later.end())
      std::erase_if(segment.next_hops, [&](const Ip& hop) { return !same->next_hops.contains(hop); });
    return same == later.end();
  });
}

}  // namespace

std::map<HostName, std::vector<NodeStep>> steps_by_node(const Plan& plan) {
  std::map<HostName, std::vector<NodeStep>> steps;
  for (std::size_t at = 0; at < plan.steps.size(); ++at)
    if (const HostName node = node_of(plan.steps[at], plan); !node.empty() && node != kCluster)
      steps[node].push_back({at, effect_of(plan.steps[at], plan)});
  return steps;
}

Duties::Duties(const Plan& plan, const resources::Context& context, const network::Model& after)
    : context_(context) {
  if (context.desired.nodes.empty() || context.desired.mode() == Mode::sandbox) return;
  const network::Model& live = resources::live_model(context);
  for (const network::Row& router : live.all(catalog::logical_router())) {
    const network::Row* const next_router =
        is_for_bgp(router) ? nullptr : after.find(*router.kind, router.uuid);
    if (next_router == nullptr) continue;
    for (const network::Gateway& gateway : gateways_of(live, router))
      for (const network::Gateway& next : gateways_of(after, *next_router)) {
        const HostName active = next.row().uuid == gateway.row().uuid
                                    ? health::active_chassis(context, gateway).value_or("")
                                    : "";
        if (active.empty()) continue;
        Duty duty{gateway,
                  "router/" + resources::name_for_people(router),
                  active,
                  next.chassis(),
                  segments_of(live, gateway),
                  uses_bgp(live, gateway)};
        keep_common(duty.segments, segments_of(after, next));
        duties_.emplace(gateway.row().uuid, std::move(duty));
      }
  }
  for (const Change& change : plan.changes) {
    if (change.verb == Verb::defer && change.id.kind == kChassisKind) unchanged_.insert(change.host);
    if (change.verb == Verb::defer || !is_chassis_part(change.id) || resources::only_updates_files(change))
      continue;
    const bool is_only_mtu = change.attributes.size() == 1 && change.touches("mtu");
    if (!is_only_mtu) reconfigured_.insert(change.host);
    if (!is_only_mtu && change.id.kind != kChassisKind) rewired_.insert(change.host);
    const auto takes_nic = [](const AttributeChange& one) {
      return one.from && (one.path == "port" || one.path == "bond.interfaces");
    };
    if (change.id.kind == kBridgeKind &&
        (change.verb == Verb::remove || std::ranges::any_of(change.attributes, takes_nic)))
      unplugged_.insert(change.id.name);
  }
  for (const HostName& node : reconfigured_)
    for (const std::string& address :
         resources::list_elements(resources::switch_external_id(context.facts, node, "ovn-encap-ip")))
      changing_endpoints_.insert(address);
}

std::set<HostName> Duties::nodes_of(const Duty& duty) const {
  std::set<HostName> nodes(duty.candidates.begin(), duty.candidates.end());
  nodes.insert(duty.active);
  std::erase_if(nodes, [&](const HostName& node) { return !context_.desired.nodes.contains(node); });
  return nodes;
}

std::vector<Probe> Duties::probes(const std::set<HostName>& nodes) const {
  std::set<std::tuple<std::string, int, Ip>> sample;
  std::set<Probe> probes;
  for (const auto& [uuid, duty] : duties_) {
    const std::set<HostName> own = nodes_of(duty);
    if (std::ranges::none_of(own, [&](const HostName& node) { return nodes.contains(node); })) continue;
    for (const Duty::Segment& segment : duty.segments)
      for (const Ip& hop : segment.next_hops) {
        if (sample.size() < kMostNextHops) sample.emplace(segment.physnet, segment.vlan, hop);
        for (const HostName& node :
             sample.contains({segment.physnet, segment.vlan, hop}) ? own : std::set<HostName>())
          if (const std::string bridge = bridge_of(node, segment.physnet, false); !bridge.empty())
            probes.insert(
                health::gateway_probes(node, {.paths = {{bridge, segment.vlan, {hop.text()}}}}).back());
      }
  }
  return {probes.begin(), probes.end()};
}

std::string Duties::bridge_of(const HostName& node, const std::string& physnet, bool is_later) const {
  for (const auto& [name, bridge] : context_.node(node).bridges)
    if (is_later && bridge.physnet == physnet) return name;
  return resources::mapped_bridge(context_.facts, node, physnet);
}

std::string Duties::replugging(const Duty& duty, const HostName& node, bool is_final) const {
  for (const Duty::Segment& segment :
       context_.desired.nodes.contains(node) ? duty.segments : std::vector<Duty::Segment>()) {
    const std::string bridge = bridge_of(node, segment.physnet, false);
    const auto later = context_.node(node).bridges.find(bridge_of(node, segment.physnet, true));
    if (!unplugged_.contains(node + '/' + bridge) || later == context_.node(node).bridges.end()) continue;
    std::vector<std::string> now;
    for (const auto& [nic, row] : health::nics_of_bridge(node, bridge, context_.facts)) now.push_back(nic);
    const std::vector<std::string> wanted =
        resources::HostLinks(context_.facts, node).plugged(later->second).interfaces();
    if (now.empty() || std::ranges::find_first_of(now, wanted) != now.end()) continue;
    if (wanted.empty())
      return fmt::format("the plan takes {} out of {} on {}", join(now, ", "), bridge, node);
    if (!is_final)
      return fmt::format("the plan replaces {} with {}, which kiln can test only afterwards", join(now, ", "),
                         join(wanted, ", "));
  }
  return "";
}

GatewayWorks Duties::needed(const Duty& duty, const HostName& node, bool is_later) const {
  GatewayWorks works;
  for (const auto& [peer, is_up] : health::bfd_peers_of(duty.active, context_.facts))
    if (is_up && !changing_endpoints_.contains(peer)) works.peers.push_back(peer);
  if (const BgpSpec& bgp = context_.node(node).bgp; duty.uses_bgp && bgp.is_on() && bgp.daemon != "none")
    works.bgp_daemon = bgp.daemon;
  for (const Duty::Segment& segment : duty.segments) {
    GatewayPath path{bridge_of(node, segment.physnet, is_later), segment.vlan, {}};
    for (const Ip& hop : segment.next_hops)
      if (std::ranges::any_of(nodes_of(duty), [&](const HostName& one) {
            return health::next_hop_answers(one, {bridge_of(one, segment.physnet, false), segment.vlan, {}},
                                            hop.text(), context_.facts) == true;
          }))
        path.next_hops.push_back(hop.text());
    if (!path.bridge.empty()) works.paths.push_back(std::move(path));
  }
  return works;
}

bool Duties::is_connected(const HostName& node) const {
  const auto* status = context_.facts.seen<TextSeen>(node, resources::connection_status_look());
  return status != nullptr && trim(status->text) == "connected";
}

std::vector<HostName> Duties::followers(const Duty& duty) const {
  std::set<HostName> bound{duty.active};
  if (const health::Bindings& bindings = health::live_bindings(context_))
    for (const auto& [port, chassis] : *bindings) bound.insert(chassis);
  const std::map<std::string, bool> peers = health::bfd_peers_of(duty.active, context_.facts);
  std::vector<HostName> nodes;
  for (const NodeSpec* node : context_.nodes_with("chassis")) {
    bool is_alive = !context_.facts.unknown(node->name, HostLook{});
    for (const std::string& address : node->encap_ips())
      if (const auto peer = peers.find(address); peer != peers.end()) is_alive = peer->second;
    if (is_alive && bound.contains(node->name) && node->stays() && !node->drained())
      nodes.push_back(node->name);
  }
  return nodes;
}

std::string Duties::why_move_is_missed(const Duty& duty) const {
  for (const HostName& node : followers(duty))
    if (!context_.facts.unknown(node, HostLook{}) && !is_connected(node) && !reconfigured_.contains(node))
      return "ovn-controller on " + node + " is not connected, and would miss the move";
  return "";
}

std::string Duties::fault(const Duty& duty, const HostName& node, bool is_later) const {
  if (!context_.desired.nodes.contains(node)) return "";
  if (is_later && !unchanged_.contains(node) &&
      (context_.node(node).drained() || !context_.placement.has(node, "chassis")))
    return "no chassis runs on " + node;
  if (std::string why = is_later ? replugging(duty, node, true) : ""; !why.empty()) return why;
  GatewayWorks works = needed(duty, node, false);
  if (!is_later && node == duty.active) return health::why_cut_off(node, works, context_.facts);
  if (is_later && rewired_.contains(node)) works.paths.clear();
  works.runs = !is_later || !reconfigured_.contains(node);
  return health::why_gateway_fails(node, works, context_.facts);
}

}  // namespace kiln::planner
