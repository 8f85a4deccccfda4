#include "planner/gateways/protection.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "base/text.h"
#include "catalog/catalog.h"
#include "planner/order.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/steps.h"

namespace kiln::planner {
namespace {

using Positions = std::vector<std::size_t>;
using Group = std::vector<const Duty*>;

constexpr const char* kOneAtATime = "the gateways of a router change one at a time";

void merge_needs(GatewayWorks& all, const GatewayWorks& more) {
  for (const GatewayPath& path : more.paths)
    if (std::ranges::count(all.paths, path) == 0) all.paths.push_back(path);
  for (const std::string& peer : more.peers)
    if (std::ranges::count(all.peers, peer) == 0) all.peers.push_back(peer);
  if (all.bgp_daemon.empty()) all.bgp_daemon = more.bgp_daemon;
}

class GatewayProtection {
 public:
  GatewayProtection(Plan& plan, const resources::Context& context, const Duties& duties)
      : context_(context),
        duties_(duties),
        steps_(steps_by_node(plan)),
        graph_(graph_of(std::move(plan.steps))) {}

  /// `router` has the gateways of one router. The order of all routers must stand before any check is added,
  /// because a check depends on it.
  void order(const Group& router) {
    const std::vector<HostName> nodes = in_turn(router);
    for (std::size_t turn = 0; turn < nodes.size(); ++turn)
      for (std::size_t earlier = 0; earlier < turn && works(router, nodes[turn]); ++earlier)
        wait_for_node(steps_of(nodes[turn], Effect::changes), nodes[earlier]);
  }

  void protect(const Group& router) {
    const std::vector<HostName> nodes = in_turn(router);
    for (std::size_t turn = 0; turn < nodes.size(); ++turn) {
      const HostName& node = nodes[turn];
      if (!works(router, node)) continue;
      const bool is_interrupted = !steps_of(node, Effect::interrupts).empty();
      for (const Duty* duty : router) {
        if (!has_node(*duty, node)) continue;
        const HostName other = standby_for(*duty, node);
        if (is_interrupted && !other.empty())
          check_before(steps_of(node, Effect::changes), other, *duty, true);
        if (duty->active == node) hand_over(*duty, other);
        if (is_interrupted || turn + 1 < nodes.size()) check_after(node, *duty);
        if (duty->active == node && !other.empty()) return_after_reboot(*duty);
      }
    }
  }

  void protect(const PlannedMove& move) {
    const auto duty = duties_.all().find(move.gateway);
    if (!context_.desired.nodes.contains(move.to)) return;
    Positions moving = move.changes.empty() ? starts_of(move.to) : Positions();
    for (std::size_t at = 0; at < graph_.steps.size(); ++at)
      if (const Step& step = graph_.steps[at];
          !step.actions.empty() &&
          std::ranges::find_first_of(step.resources, move.changes) != step.resources.end())
        moving.push_back(at);
    if (!move.changes.empty())
      wait_for_node(moving, move.to, "the next chassis of a gateway must work first");
    if (duty == duties_.all().end() || !duties_.fault(duty->second, duty->second.active, false).empty())
      return;
    for (const std::size_t at : steps_of(duty->second.active, Effect::interrupts))
      for (const std::size_t first : moving) add_edge(graph_, at, first, "its gateway moves away first");
    check_followers(moving, move, duty->second);
    check_before(moving, move.to, duty->second, !move.changes.empty());
  }

  std::vector<Step> steps() && {
    // The checks of a node run after its other steps, so whatever waits for the node waits for them too.
    for (const auto& [waiting, node] : waiting_)
      if (const auto check = added_.find(node + " works"); check != added_.end())
        add_edge(graph_, waiting, check->second, kOneAtATime);
    for (const auto& [boot, last] : returns_)
      for (std::size_t at = 0; at < graph_.steps.size(); ++at)
        if (std::ranges::count(graph_.needs[at], boot, &Edge::to) > 0)
          add_edge(graph_, at, last, kOneAtATime);
    return in_order(std::move(graph_));
  }

 private:
  static bool has_node(const Duty& duty, const HostName& node) {
    return duty.active == node || std::ranges::count(duty.candidates, node) > 0;
  }

  Positions steps_of(const HostName& node, Effect at_least) const {
    Positions found;
    if (const auto own = steps_.find(node); own != steps_.end())
      for (const NodeStep& step : own->second)
        if (step.effect >= at_least) found.push_back(step.at);
    return found;
  }

  /// The step that starts or reconfigures the node's ovn-controller, if there is one.
  Positions starts_of(const HostName& node) const {
    Positions found = steps_of(node, Effect::sets_up);
    const std::string id = resources::chassis_id(node).text() + ":run";
    std::erase_if(found, [&](std::size_t at) { return graph_.steps[at].id != id; });
    return found;
  }

  bool works(const Group& router, const HostName& node) const {
    return std::ranges::any_of(router, [&](const Duty* duty) {
      return has_node(*duty, node) && duties_.fault(*duty, node, false).empty();
    });
  }

  bool waits_for_any(const Positions& steps, const Positions& others) const {
    return std::ranges::any_of(steps, [&](std::size_t from) {
      return std::ranges::any_of(others, [&](std::size_t to) { return waits_for(graph_, from, to); });
    });
  }

  /// The nodes that change: first those that do not work, and the active ones last. An order that the steps
  /// already have stays.
  std::vector<HostName> in_turn(const Group& router) const {
    std::set<std::pair<int, HostName>> left;
    for (const auto& [node, steps] : steps_)
      if (std::ranges::any_of(router, [&, &one = node](const Duty* duty) { return has_node(*duty, one); }) &&
          !steps_of(node, Effect::changes).empty())
        left.emplace(!works(router, node)                                   ? 0
                     : std::ranges::count(router, node, &Duty::active) == 0 ? 1
                                                                            : 2,
                     node);
    std::vector<HostName> nodes;
    while (!left.empty()) {
      const auto is_free = [&](const auto& one) {
        return std::ranges::none_of(left, [&](const auto& other) {
          return other != one && waits_for_any(steps_of(one.second, Effect::changes),
                                               steps_of(other.second, Effect::changes));
        });
      };
      const auto next = std::ranges::find_if(left, is_free);
      nodes.push_back(left.extract(next == left.end() ? left.begin() : next).value().second);
    }
    return nodes;
  }

  /// The node that carries the gateway without `node`, or "".
  HostName standby_for(const Duty& duty, const HostName& node) const {
    for (const HostName& other : duty.candidates)
      if (other != node && duties_.fault(duty, other, true).empty())
        return context_.desired.nodes.contains(other) ? other : "";
    return "";
  }

  void wait_for_node(const Positions& steps, const HostName& node, const char* reason = kOneAtATime) {
    for (const std::size_t from : steps) {
      waiting_.emplace(from, node);
      for (const std::size_t to : steps_of(node, Effect::sets_up))
        if (!waits_for(graph_, from, to)) add_edge(graph_, from, to, reason);
    }
  }

  /// The step with this key. It is created on first use, for the same change as `beside`.
  std::size_t added(const std::string& key, std::size_t beside, const std::string& name, const HostName& host,
                    std::string title, const char* why) {
    const auto [place, is_new] = added_.try_emplace(key, graph_.steps.size());
    if (!is_new) return place->second;
    const Step& model = graph_.steps[beside];
    Step step;
    step.id = model.id + '-' + name;
    step.resources.assign(model.resources.begin(),
                          model.resources.begin() + (model.resources.empty() ? 0 : 1));
    step.host = host;
    step.title = std::move(title);
    step.why = {why};
    graph_.steps.push_back(std::move(step));
    graph_.needs.emplace_back();
    return place->second;
  }

  bool is_checked(const Duty& duty) const {
    return !is_accepted(context_.options.allowed_losses, duty.subject);
  }

  void require(std::size_t check, const Duty& duty, bool is_later, bool runs) {
    Step& step = graph_.steps[check];
    if (step.gates.empty())
      step.gates.push_back({step.host, GatewayWorks{.paths = {}, .runs = runs}, Duration{45000}});
    merge_needs(std::get<GatewayWorks>(step.gates.front().condition),
                duties_.needed(duty, step.host, is_later));
  }

  /// `other` is checked as it is when `steps` begin: after its own steps, or before them.
  void check_before(const Positions& steps, const HostName& other, const Duty& duty, bool runs) {
    Positions own = steps_of(other, Effect::sets_up);
    if (!runs) std::erase_if(own, [&](std::size_t at) { return waits_for_any({at}, steps); });
    const bool is_later = !waits_for_any(own, steps);
    if (steps.empty() || !is_checked(duty) || (!is_later && !duties_.fault(duty, other, false).empty()))
      return;
    const std::size_t check =
        added(graph_.steps[steps.front()].id + " needs " + other, steps.front(), "needs-" + other, other,
              "check that " + other + " can carry the gateways", "a router must keep a working gateway");
    require(check, duty, is_later, runs);
    for (const Edge& need : std::vector(graph_.needs[steps.front()]))
      add_edge(graph_, check, need.to, "the check comes right before the change");
    for (const std::size_t at : steps) add_edge(graph_, at, check, "another gateway must work first");
    for (const std::size_t at : is_later ? own : Positions())
      add_edge(graph_, check, at, "the node is set up first");
  }

  /// A chassis that misses a move keeps sending to the old node. Only a test shows that it follows the
  /// database, because a controller is also connected if its relay is not.
  void check_followers(const Positions& moving, const PlannedMove& move, const Duty& duty) {
    if (moving.empty() || !is_checked(duty) || context_.desired.has_external_databases() ||
        (move.changes.empty() && duties_.is_connected(move.to)))
      return;
    const std::size_t check =
        added(graph_.steps[moving.front()].id + " is followed", moving.front(), "followed", kCluster,
              "check that the chassis follow the database", "each must learn that a gateway moves");
    for (const Edge& need : std::vector(graph_.needs[moving.front()]))
      if (need.to != check) add_edge(graph_, check, need.to, "the check comes right before the change");
    for (const std::size_t at : moving) add_edge(graph_, at, check, "all chassis must learn of the move");
    std::vector<Gate>& gates = graph_.steps[check].gates;
    if (gates.empty()) gates.push_back({kCluster, ChassisFollow{}, resources::kAgreement});
    std::vector<HostName>& chassis = std::get<ChassisFollow>(gates.front().condition).chassis;
    std::vector<HostName> nodes = duties_.followers(duty);
    nodes.push_back(move.to);
    for (const HostName& node : nodes) {
      const Positions start = duties_.is_connected(node) ? Positions() : starts_of(node);
      if (std::ranges::count(chassis, node) > 0 || waits_for_any(start, {check})) continue;
      for (const std::size_t at : start) add_edge(graph_, check, at, "the node is set up first");
      chassis.push_back(node);
    }
  }

  void check_after(const HostName& node, const Duty& duty) {
    if (!is_checked(duty) || std::ranges::count(duty.candidates, node) == 0 ||
        !duties_.fault(duty, node, true).empty())
      return;
    const Positions own = steps_of(node, Effect::sets_up);
    const std::size_t check = added(node + " works", own.back(), "works", node,
                                    "wait until " + node + " can carry its gateways again",
                                    "it carried them, or was their standby");
    require(check, duty, true, true);
    for (const std::size_t at : own) add_edge(graph_, check, at, "the node is changed first");
  }

  void hand_over(const Duty& duty, const HostName& next) {
    const Positions stops = steps_of(duty.active, Effect::stops);
    if (stops.empty() || context_.desired.has_external_databases()) return;
    if (next.empty()) return withdraw_routes(duty, stops.front());
    const std::size_t stop = stops.front();
    const std::size_t at = announce(stop, duty, next, "announce the gateways that move from " + duty.active);
    if (at == stop) return;
    for (const Edge& need : std::vector(graph_.needs[stop]))
      add_edge(graph_, at, need.to, "it runs together with the stop");
    graph_.steps[at].guards = {{kCluster, ChassisGone{duty.active}, resources::kAgreement}};
  }

  /// Left to BFD, each chassis would change back to a rebooted node at another time, and before its uplink is
  /// tested. So it has the lowest priority until it works.
  void return_after_reboot(const Duty& duty) {
    const HostName& node = duty.active;
    const Positions steps = steps_of(node, Effect::interrupts);
    const auto boot = std::ranges::find_if(steps, [&](std::size_t at) {
      return !graph_.steps[at].actions.empty() &&
             std::holds_alternative<Reboot>(graph_.steps[at].actions.front());
    });
    if (boot == steps.end() || duty.gateway.port == nullptr || duty.uses_bgp || !is_checked(duty) ||
        !added_.contains(node + " works") || context_.desired.has_external_databases())
      return;
    const network::Candidate& own = duty.gateway.candidates.front();
    const std::int64_t lowest = duty.gateway.candidates.back().priority - 1;
    if (own.chassis != node || own.row->manager() != network::Manager::configuration || lowest < 0) return;
    const auto set_priority = [&](const char* name, std::string title, std::int64_t priority) {
      const std::size_t at = added(node + ' ' + name, *boot, name, kCluster, std::move(title),
                                   "a node gets its gateways back only when it works");
      std::vector<Action>& actions = graph_.steps[at].actions;
      if (actions.empty()) actions.emplace_back(Transact{Database::northbound, {}});
      std::get<Transact>(actions.front())
          .transaction.emplace_back(ovsdb::Update{own.row->kind->table,
                                                  {{"_uuid", "==", ovsdb::Value(own.row->uuid)}},
                                                  {{"priority", priority}}});
      return at;
    };
    const std::size_t lower = set_priority("lower", "lower the gateway priority of " + node, lowest);
    const std::size_t raise = set_priority("raise", "restore the gateway priority of " + node, own.priority);
    for (const Edge& need : std::vector(graph_.needs[*boot]))
      add_edge(graph_, lower, need.to, "the node stops first");
    add_edge(graph_, *boot, lower, "the gateways must stay away");
    add_edge(graph_, raise, added_.at(node + " works"), "the node must work first");
    const std::size_t last = announce(raise, duty, node, "announce the gateways that return to " + node);
    add_edge(graph_, last, raise, "the gateways move first");
    graph_.steps[raise].gates.push_back(
        {node, PortBound{"cr-" + duty.gateway.port->name()}, resources::kAgreement});
    returns_.emplace(*boot, last);
  }

  /// OVN announces a gateway only a second after it has moved. Returns the step that does it sooner, or
  /// `cause` if the gateway is on no bridge of the node.
  std::size_t announce(std::size_t cause, const Duty& duty, const HostName& node, const std::string& title) {
    std::size_t at = cause;
    for (const Duty::Segment& segment : duty.segments) {
      const std::string bridge = duties_.bridge_of(node, segment.physnet, true);
      if (bridge.empty()) continue;
      at = added(graph_.steps[cause].id + " moves to " + node, cause, "announce-" + node, node, title,
                 "the switches send to the old node until they learn the new one");
      std::vector<Action>& actions = graph_.steps[at].actions;
      auto same = std::ranges::find_if(actions, [&](const Action& one) {
        return std::get<AnnounceMacs>(one).bridge == bridge &&
               std::get<AnnounceMacs>(one).vlan == segment.vlan;
      });
      if (same == actions.end()) same = actions.insert(same, AnnounceMacs{bridge, segment.vlan, {}});
      std::get<AnnounceMacs>(*same).macs.push_back(segment.mac);
    }
    return at;
  }

  /// A session stays `up` when its chassis stops, and so its routes stay in use.
  void withdraw_routes(const Duty& duty, std::size_t stop) {
    const network::Model& model = resources::live_model(context_);
    for (const network::Row& session : model.all(catalog::bfd())) {
      const network::Row* port = model.named(catalog::logical_router_port(), session.text("logical-port"));
      if (port == nullptr ||
          (duty.gateway.port == nullptr ? port->parent != duty.gateway.router : port != duty.gateway.port))
        continue;
      const std::size_t at = added(duty.active + " withdraws", stop, "withdraw", kCluster,
                                   "withdraw the routes that BFD watches on " + duty.active,
                                   "a BFD session stays up when its chassis stops");
      for (const Edge& need : std::vector(graph_.needs[stop]))
        if (need.to != at) add_edge(graph_, at, need.to, "the routes are withdrawn right before the stop");
      add_edge(graph_, stop, at, "the routes are withdrawn first");
      Step& step = graph_.steps[at];
      step.risk = Risk::data_plane;
      step.actions.emplace_back(
          Transact{Database::southbound,
                   {ovsdb::Update{
                       "BFD", {{"logical_port", "==", ovsdb::Value(port->name())}}, {{"status", "down"}}}}});
      if (step.gates.empty()) step.gates.push_back({kCluster, BfdDown{}, resources::kAgreement});
      std::get<BfdDown>(step.gates.front().condition).ports.push_back(port->name());
    }
  }

  const resources::Context& context_;
  const Duties& duties_;
  std::map<HostName, std::vector<NodeStep>> steps_;
  StepGraph graph_;
  std::map<std::string, std::size_t> added_;
  std::set<std::pair<std::size_t, HostName>> waiting_;     ///< a step, and the node that it waits for
  std::set<std::pair<std::size_t, std::size_t>> returns_;  ///< a reboot, and the step that ends its return
};

}  // namespace

void protect_gateways(Plan& plan, const resources::Context& context, const Duties& duties,
                      const std::vector<PlannedMove>& moves) {
  if (moves.empty() && duties.all().empty()) return;
  std::map<std::string, Group> routers;
  for (const auto& [uuid, duty] : duties.all()) routers[duty.subject].push_back(&duty);
  GatewayProtection protection(plan, context, duties);
  for (const PlannedMove& move : moves) protection.protect(move);
  for (const auto& [subject, router] : routers) protection.order(router);
  for (const auto& [subject, router] : routers) protection.protect(router);
  plan.steps = std::move(protection).steps();
}

bool is_gateway_precaution(const Action& action) {
  const auto withdraws = [](const ovsdb::Operation& operation) {
    const auto* update = std::get_if<ovsdb::Update>(&operation);
    return update != nullptr && update->table == "BFD" && update->row == ovsdb::Row{{"status", "down"}};
  };
  const auto* transact = std::get_if<Transact>(&action);
  return transact == nullptr ? std::holds_alternative<AnnounceMacs>(action)
                             : transact->database == Database::southbound &&
                                   std::ranges::all_of(transact->transaction, withdraws);
}

}  // namespace kiln::planner
