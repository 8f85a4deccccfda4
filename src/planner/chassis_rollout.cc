#include "planner/chassis_rollout.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/text.h"
#include "model/silence.h"
#include "planner/order.h"
#include "planner/rolled_out.h"
#include "resources/context.h"
#include "resources/daemon_status.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/paths.h"
#include "resources/relay/remotes.h"
#include "resources/steps.h"

namespace kiln::planner {
namespace {

using resources::Context;

/// The risky changes, by host.
using RiskyChanges = std::map<HostName, std::set<ResourceId>>;

bool is_chassis_in_service(const Context& context, const HostName& host) {
  return context.placement.has(host, "chassis") && !context.node(host).drained();
}

bool is_controller_connected(const Context& context, const HostName& host) {
  const auto* status = context.facts.seen<TextSeen>(host, resources::connection_status_look());
  return status != nullptr && trim(status->text) == "connected";
}

/// A chassis whose ovn-controller does not run is repaired at once.
RiskyChanges risky_changes(const Plan& plan, const Context& context) {
  if (context.endpoints(Database::southbound).empty()) return {};
  const bool is_configured = context.desired.rollout.places.self.known();
  std::map<ResourceId, HostName> candidates;
  for (const Change& change : plan.changes)
    if (change.verb != Verb::create && change.verb != Verb::defer && is_chassis_part(change.id) &&
        (is_configured || resources::changes_relays(change)) && is_chassis_in_service(context, change.host) &&
        resources::is_active(context.facts, change.host, resources::kControllerUnit))
      candidates.emplace(change.id, change.host);
  RiskyChanges risky;
  for (const Step& step : plan.steps)
    if (step.risk == Risk::data_plane && !step.resources.empty())
      if (const auto found = candidates.find(step.resources.front()); found != candidates.end())
        risky[found->second].insert(found->first);
  return risky;
}

bool is_deployed(const Context& context, const HostName& host) {
  return resources::is_active(context.facts, host, resources::kControllerUnit) ||
         context.facts.seen<FileSeen>(host, FileLook{resources::controller_environment_path()}) != nullptr;
}

/// Chassis outside the rollout that are unreachable, or that are deployed and have no southbound connection.
std::vector<HostName> unavailable_chassis(const Context& context, const RiskyChanges& risky) {
  std::vector<HostName> hosts;
  for (const NodeSpec* node : context.nodes_with("chassis"))
    if (!node->drained() && !risky.contains(node->name) &&
        (context.facts.unknown(node->name, HostLook{}) ||
         (is_deployed(context, node->name) && !is_controller_connected(context, node->name))))
      hosts.push_back(node->name);
  return hosts;
}

bool is_rollout_canary(const Context& context, const HostName& host) {
  return std::ranges::count(context.desired.rollout.canary, host) > 0;
}

/// A canary that got the change in an earlier run has no steps now, so its health has to be checked here.
std::string why_canary_blocks(const Context& context, const RiskyChanges& risky) {
  for (const HostName& canary : context.desired.rollout.canary) {
    if (!is_chassis_in_service(context, canary) || risky.contains(canary)) continue;
    if (context.facts.unknown(canary, HostLook{})) return canary + " is unreachable";
    if (!is_controller_connected(context, canary)) return "ovn-controller on " + canary + " is not connected";
  }
  return "";
}

/// Adds the edges of a rollout to the steps of a plan.
class RolloutOrder {
 public:
  explicit RolloutOrder(std::vector<Step> steps) : graph_(graph_of(std::move(steps))) {
    for (std::size_t at = 0; at < graph_.steps.size(); ++at) on_host_[graph_.steps[at].host].push_back(at);
  }

  /// Makes the steps of these changes run one after the other, in the rollout's pool.
  void chain(const HostName& host, const std::set<ResourceId>& changes, const PoolLimits& limits) {
    std::vector<std::size_t>& own = chains_[host];
    for (const std::size_t at : on_host_[host])
      if (!graph_.steps[at].resources.empty() && changes.contains(graph_.steps[at].resources.front()))
        own.push_back(at);
    if (own.empty()) return;
    add_health_check(own);
    for (std::size_t at = 1; at < own.size(); ++at)
      add_edge(graph_, own[at], own[at - 1], "the risky steps of one chassis run one after the other");
    for (const std::size_t at : own) {
      // The step leaves its pool, so it waits for the steps that it shared that pool with.
      for (const std::size_t other : on_host_[host])
        if (!graph_.steps[at].pool.empty() && graph_.steps[other].pool == graph_.steps[at].pool &&
            std::ranges::count(own, other) == 0)
          add_edge(graph_, at, other, "a host has only one rollback timer");
      graph_.steps[at].pool = kChassisRolloutPool;
      graph_.steps[at].pool_limits = limits;
    }
  }

  /// The steps of `host` wait for those of `earlier`, except the ones that `earlier` itself waits for.
  void follow(const HostName& host, const HostName& earlier, const char* reason) {
    if (chains_[earlier].empty()) return;
    for (const std::size_t at : chains_[host])
      if (add_edge(graph_, at, chains_[earlier].back(), reason)) return;
  }

  std::vector<Step> steps() && { return in_order(std::move(graph_)); }

 private:
  void add_health_check(std::vector<std::size_t>& own) {
    const Step& last = graph_.steps[own.back()];
    if (!last.gates.empty() && std::holds_alternative<ControllerConnected>(last.gates.back().condition))
      return;
    Step check;
    check.id = last.resources.front().text() + ":healthy";
    check.resources = last.resources;
    check.host = last.host;
    check.title = resources::wait_title(ControllerConnected{});
    check.why = {"the rollout continues only while the changed chassis are healthy"};
    check.gates.push_back({last.host, ControllerConnected{}, resources::kAgreement});
    own.push_back(graph_.steps.size());
    graph_.steps.push_back(std::move(check));
    graph_.needs.emplace_back();
  }

  StepGraph graph_;
  std::map<HostName, std::vector<std::size_t>> on_host_;
  std::map<HostName, std::vector<std::size_t>> chains_;
};

}  // namespace

bool is_chassis_part(const ResourceId& id) {
  constexpr std::array<std::string_view, 7> kKinds = {
      "chassis", "chassis-options", "bridge", "openvswitch", "vrf", "bgp-ports", "bgp-daemon"};
  return std::ranges::count(kKinds, id.kind) > 0;
}

std::map<ResourceId, Hindrance> held_for_rollout(const Plan& plan, const Context& context) {
  const RiskyChanges risky = risky_changes(plan, context);
  // A single chassis may be the rest of an earlier rollout, so it waits for the canaries unless it is named.
  const bool is_single = risky.size() == 1;
  if (risky.empty() ||
      (is_single && std::ranges::count(context.options.scope.only, risky.begin()->first) > 0))
    return {};
  const RolloutSpec& rollout = context.desired.rollout;
  const std::vector<HostName> unavailable = unavailable_chassis(context, risky);
  const bool is_full =
      !is_single && rollout.max_unavailable && std::ssize(unavailable) >= *rollout.max_unavailable;
  std::string why = why_canary_blocks(context, risky);
  if (is_full)
    why = fmt::format("`max-unavailable` in [rollout] is {}, and these chassis are already unavailable: {}",
                      *rollout.max_unavailable, hosts_in_short(unavailable));
  else if (!why.empty())
    why = "the `canary` nodes in [rollout] must be healthy before other chassis change, but " + why;
  if (why.empty()) return {};
  why += is_single ? "; to change this chassis anyway, run `kiln apply --node " + risky.begin()->first + '`'
                   : "; to change one chassis anyway, run `kiln apply --node NAME`";
  std::map<ResourceId, Hindrance> held;
  for (const auto& [host, changes] : risky)
    // A chassis that has lost its southbound connection must not wait for its repair.
    if ((is_full || !is_rollout_canary(context, host)) && is_controller_connected(context, host))
      for (const ResourceId& id : changes) held.emplace(id, Hindrance(Reason::not_possible, why));
  for (const Change& change : plan.changes)
    if (held.contains(change.id) && restores_applied_values(change, plan, context)) held.erase(change.id);
  return held;
}

// This is a pass over the finished plan, so that no resource needs to know about rollouts.
void order_rollout(Plan& plan, const Context& context) {
  const RiskyChanges risky = risky_changes(plan, context);
  if (risky.size() < 2) return;
  const RolloutSpec& rollout = context.desired.rollout;
  std::vector<HostName> hosts;
  for (const NodeSpec* node : context.nodes_with("chassis"))
    if (risky.contains(node->name)) hosts.push_back(node->name);
  const auto others = std::ranges::stable_partition(
      hosts, [&](const HostName& host) { return is_rollout_canary(context, host); });
  const std::ptrdiff_t canaries = others.begin() - hosts.begin();
  // As in an upgrade: each chassis waits for the one this many places before it, so a failure closes one
  // lane.
  const int most = rollout.max_unavailable.value_or(rollout.batch + rollout.max_failed.value_or(0));
  const std::ptrdiff_t lanes =
      std::max<std::ptrdiff_t>(1, most - std::ssize(unavailable_chassis(context, risky)));

  const char* const in_batches = rollout.places.self.known()
                                     ? "chassis change in batches, as set in [rollout]"
                                     : "chassis move to and from relays one at a time";
  RolloutOrder order(std::move(plan.steps));
  for (const HostName& host : hosts)
    order.chain(host, risky.at(host), {.depth = rollout.batch, .max_failed = rollout.max_failed});
  for (auto host = hosts.begin(); host != hosts.end(); ++host) {
    const std::ptrdiff_t at = host - hosts.begin();
    const std::ptrdiff_t ahead = at < canaries ? 1 : std::min(lanes, at - canaries + 1);
    if (at < ahead) continue;
    order.follow(
        *host, *std::prev(host, ahead),
        at - ahead < canaries ? "the canaries in [rollout] change first, one at a time" : in_batches);
  }
  plan.steps = std::move(order).steps();
}

}  // namespace kiln::planner
