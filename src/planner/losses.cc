#include "planner/losses.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <utility>
#include <variant>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "health/gateway_state.h"
#include "health/link_checks.h"
#include "health/live_network.h"
#include "health/works.h"
#include "model/certified.h"
#include "network/losses/losses.h"
#include "planner/chassis_rollout.h"
#include "planner/provider_objects.h"
#include "planner/rolled_out.h"
#include "resources/central/client_reset.h"
#include "resources/daemon_status.h"
#include "resources/ids.h"
#include "resources/nb/global_options.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/shared_list.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/ovs/unwanted_workload.h"
#include "resources/provider/gateways.h"
#include "resources/provider/object_name.h"
#include "resources/provider/provider.h"
#include "resources/rows/hold.h"

namespace kiln::planner {
namespace {

/// The verb for a change that stops a chassis, or null for any other change.
const char* stopping_verb(const Change& change, const Desired& desired) {
  if (change.id.kind != kChassisKind) return nullptr;
  if (change.verb == Verb::remove) return "removing";
  const auto node = desired.nodes.find(change.id.name);
  return change.verb == Verb::update && node != desired.nodes.end() && node->second.drained() ? "draining"
                                                                                              : nullptr;
}

/// The plan's change of a resource, or null if it has none or defers it.
const Change* change_made_to(const Plan& plan, const ResourceId& id) {
  const Change* const change = plan.find_change(id);
  return change != nullptr && change->verb != Verb::defer ? change : nullptr;
}

/// Who is plugged into the live ports.
class LiveGuests {
 public:
  LiveGuests(const Plan& plan, const resources::Context& context, const network::Model& after)
      : bindings_(health::live_bindings(context)), after_(after) {
    for (const auto& [name, workload] : context.desired.workloads)
      workloads_.emplace(workload.port, &workload);
    for (const auto& [node, spec] : context.desired.nodes)
      if (const auto* rows = context.facts.seen<RowsSeen>(node, resources::interfaces_look()))
        for (const auto& [uuid, row] : rows->rows()) {
          const ovsdb::Value& ids = column(row, "external_ids");
          const std::optional<ResourceId> owner =
              read_owner_mark(context.desired.cluster.name, ids.at(kOwnerKey).value_or(""));
          const Change* const chassis = change_made_to(plan, resources::chassis_id(node));
          if (const auto port = ids.at("iface-id"))
            interfaces_[*port] = {
                .node = node,
                .is_managed = owner.has_value(),
                .is_changed = owner && (change_made_to(plan, *owner) != nullptr ||
                                        change_made_to(plan, resources::unwanted_workload_id(
                                                                 owner->name, node)) != nullptr),
                .is_bound = resources::is_active(context.facts, node, resources::kControllerUnit),
                .has_leftover_flows = chassis != nullptr && chassis->touches(resources::kLeftoverFlows)};
        }
  }

  std::optional<network::Guest> on(const network::Row& port) const {
    network::Guest guest;
    const std::string name = port.name();
    const auto found = interfaces_.find(name);
    const Interface* const interface = found == interfaces_.end() ? nullptr : &found->second;
    if (bindings_ && bindings_->contains(name)) {
      guest.chassis = bindings_->at(name);
    } else if (interface != nullptr &&
               (interface->has_leftover_flows || (!bindings_ && interface->is_bound))) {
      guest.chassis = interface->node;
    } else if (bindings_) {
      return std::nullopt;
    } else {
      const std::optional<bool> is_up = port.column("up").as_bool();
      if (is_up == false) return std::nullopt;
      guest.is_seen = is_up.has_value();
    }
    // kiln does not change an interface that a hypervisor has added to Open vSwitch.
    if (interface != nullptr && !interface->is_managed) return guest;
    const network::Row* const now = after_.find(*port.kind, port.uuid);
    const auto workload = workloads_.find((now == nullptr ? port : *now).label());
    if (workload == workloads_.end() || (interface != nullptr && workload->second->node != interface->node))
      return interface != nullptr && interface->is_changed ? std::nullopt : std::optional(guest);
    guest.is_replugged = true;
    guest.is_readdressed = workload->second->has_namespace() && !workload->second->dhcp;
    return guest;
  }

 private:
  struct Interface {
    HostName node;
    bool is_managed = false;
    bool is_changed = false;  ///< the plan updates or removes its workload
    bool is_bound = false;
    bool has_leftover_flows = false;  ///< its node is drained, and the plan deletes them
  };

  const health::Bindings& bindings_;
  const network::Model& after_;
  std::map<std::string, const WorkloadSpec*> workloads_;  ///< by the key of the port
  std::map<std::string, Interface> interfaces_;           ///< by the name of the port
};

/// The chassis that run now. Those of a sandbox are not the deployment's.
network::Environment running_chassis(const resources::Context& context) {
  network::Environment running = health::live_environment(context);
  if (context.desired.mode() == Mode::sandbox) return {};
  for (auto& [name, chassis] : running.chassis)
    chassis.exists = chassis.is_registered || !running.has_all_chassis;
  return running;
}

std::set<std::string> physnets_in(const std::optional<AttributeValue>& value) {
  std::set<std::string> physnets;
  if (const auto* mappings = value ? std::get_if<std::set<std::string>>(&*value) : nullptr)
    for (const std::string& mapping : *mappings) physnets.insert(mapping.substr(0, mapping.find(':')));
  return physnets;
}

/// The chassis after the plan's changes. A node in maintenance is no standby.
network::Environment chassis_after(network::Environment chassis, const Plan& plan,
                                   const resources::Context& context, const network::Usage& usage) {
  const Desired& desired = context.desired;
  for (const Change& change : plan.changes) {
    const auto own = chassis.chassis.find(change.host);
    if (change.verb == Verb::defer || own == chassis.chassis.end()) continue;
    if (change.id.kind == kChassisKind) own->second.exists = true;
    if (is_chassis_part(change.id))
      own->second.diverted = health::diverted_vlans(context, context.node(change.host), true);
    std::optional<std::set<std::string>>& physnets = own->second.physnets;
    for (const AttributeChange& attribute : change.attributes)
      if (attribute.path == std::string("external_ids:") + resources::kBridgeMappings && physnets) {
        for (const std::string& physnet : physnets_in(attribute.from)) physnets->erase(physnet);
        physnets->merge(physnets_in(attribute.to));
      }
  }
  for (auto& [name, one] : chassis.chassis)
    if (const auto node = desired.nodes.find(name);
        usage.stopped.contains(name) ||
        (!chassis.has_all_chassis && node != desired.nodes.end() && node->second.drained()))
      one.exists = false;
  return chassis;
}

/// A new northbound database has only the rows of the configuration.
void add_unconfigured_bindings(const resources::Context& context, const network::Model& after,
                               std::vector<Loss>& losses) {
  std::map<std::string, HostName> bound = resources::bound_interfaces(context);
  if (const health::Bindings& bindings = health::live_bindings(context))
    bound.insert(bindings->begin(), bindings->end());
  for (const auto& [port, chassis] : bound)
    if (after.named(catalog::logical_switch_port(), port) == nullptr &&
        after.named(catalog::logical_router_port(), port.starts_with("cr-") ? port.substr(3) : port) ==
            nullptr)
      losses.push_back({port, "its binding on " + chassis,
                        "the new northbound database has only the rows of the configuration",
                        "restore a backup with `kiln restore`"});
}

/// True if the node's tunnels start on a subnet that has none of its configured endpoints.
bool leaves_its_subnet(const resources::Context& context, const NodeSpec& node) {
  const auto* host = context.facts.seen<HostSeen>(node.name, HostLook{});
  const auto has_any = [](const IpInterface& subnet, const std::vector<std::string>& addresses) {
    return std::ranges::any_of(addresses, [&](const std::string& text) {
      const auto address = IpAddress::parse(text);
      return address && subnet.contains(*address);
    });
  };
  const std::vector<std::string> now =
      resources::list_elements(resources::switch_external_id(context.facts, node.name, "ovn-encap-ip"));
  bool leaves = false;
  for (const LinkSeen& link : host == nullptr ? std::vector<LinkSeen>() : host->links)
    for (const std::string& address : link.addresses)
      if (const auto subnet = IpInterface::parse(address); subnet && has_any(*subnet, now)) {
        if (has_any(*subnet, node.encap_ips())) return false;
        leaves = true;
      }
  return leaves;
}

/// The chassis that keep running, but apart from the others.
void add_separated_chassis(const Plan& plan, const resources::Context& context, std::vector<Loss>& losses) {
  const bool has_new_keys = change_made_to(plan, resources::contents_id(Database::southbound)) != nullptr;
  const std::vector<const NodeSpec*> nodes = context.nodes_with("chassis");
  for (const NodeSpec* node : nodes) {
    if (node->drained() || nodes.size() < 2) continue;
    const Change* const change = change_made_to(plan, resources::chassis_id(node->name));
    if (has_new_keys && change == nullptr &&
        change_made_to(plan, resources::client_reset_id(node->name, kControllerName)) == nullptr)
      losses.push_back({"node/" + node->name, "its connections with the other chassis",
                        "they change to a new southbound database, which has other tunnel keys",
                        "apply again when it is reachable"});
    else if (change != nullptr && change->touches("external_ids:ovn-encap-ip") &&
             leaves_its_subnet(context, *node))
      losses.push_back({"node/" + node->name,
                        "its tunnels to the chassis that cannot reach its new endpoint yet",
                        "the plan moves the endpoint to another subnet"});
  }
}

/// What the changes of bridges take away from hosts. An address that follows a bridge is not lost.
void add_host_addresses(const Plan& plan, const resources::Context& context, std::vector<Loss>& losses) {
  std::set<HostName> hosts;
  for (const Change& change : plan.changes)
    if (change.id.kind == kBridgeKind) hosts.insert(change.host);
  for (const HostName& host : hosts) {
    const NodeSpec& node = context.node(host);
    const resources::HostLinks later =
        resources::planned_links(context, node, [&](const std::string& bridge) {
          return change_made_to(plan, resources::bridge_id(host, bridge)) != nullptr;
        });
    const resources::HostLinks now(context.facts, host);
    for (const auto& [mtu, links] : now.narrowed_by(later))
      losses.push_back({"node/" + host,
                        "the packets above " + std::to_string(mtu) + " bytes on " + join(links, ", "),
                        "the plan lowers the MTU of " + count_of(links.size(), "link", "links") +
                            " to the `mtu` of a bridge"});
    for (const resources::HeldAddress& cut : now.cut_by(later))
      if (!later.carries(cut.ip()) && !resources::unwanted_bridges(context, node).contains(cut.link))
        losses.push_back(
            {"node/" + host,
             (std::ranges::count(node.encap_ips(), cut.ip()) > 0 ? "its tunnel endpoint " : "its address ") +
                 cut.address + " on " + cut.link,
             later.is_taken(cut.link) ? "the interface becomes a port of Open vSwitch"
                                      : "the plan unplugs or recreates that link"});
  }
}

network::Losses compare_with_live(const Plan& plan, const resources::Context& context,
                                  const health::PlannedRows& rows, network::Usage usage) {
  const LiveGuests guests(plan, context, rows.model());
  usage.guest_on = [&](const network::Row& port) { return guests.on(port); };
  usage.active_chassis = [&](const network::Gateway& gateway) {
    return health::active_chassis(context, gateway);
  };
  usage.name_of = resources::name_for_people;
  std::optional<Duties> duties;  // most plans do not ask
  const auto duty_of = [&](const network::Gateway& gateway) -> const Duty* {
    if (!duties) duties.emplace(plan, context, rows.model());
    const auto duty = duties->all().find(gateway.row().uuid);
    return duty == duties->all().end() ? nullptr : &duty->second;
  };
  usage.fault_on = [&](const network::Gateway& gateway, const std::string& chassis, bool is_later) {
    const Duty* duty = duty_of(gateway);
    return duty == nullptr ? "" : duties->fault(*duty, chassis, is_later);
  };
  usage.missed_move = [&](const network::Gateway& gateway) {
    const Duty* duty = duty_of(gateway);
    return duty == nullptr ? "" : duties->why_move_is_missed(*duty);
  };
  // The steps test kiln's own nodes.
  usage.is_behind = [&](const std::string& chassis, const std::string& other) {
    const auto* reached = context.facts.seen<RowsSeen>(kCluster, health::chassis_sequence_look());
    return reached != nullptr && context.desired.nodes.empty() && context.desired.mode() != Mode::sandbox &&
           health::reached_by(*reached, chassis) < health::reached_by(*reached, other);
  };
  usage.replugging = [&](const network::Gateway& gateway) {
    const Duty* duty = duty_of(gateway);
    return duty == nullptr ? "" : duties->replugging(*duty, duty->active, false);
  };
  for (const auto& [name, workload] : context.desired.workloads) usage.workload_ports.insert(workload.port);
  const network::Environment before = running_chassis(context);
  const network::Environment after = chassis_after(before, plan, context, usage);
  network::Losses found =
      find_losses({resources::live_model(context), before,
                   [&]() -> const network::Report& { return health::live_report(context); }},
                  {rows.model(), after, [&]() -> const network::Report& { return rows.report(); }}, usage);
  if (change_made_to(plan, resources::contents_id(Database::northbound)) != nullptr)
    add_unconfigured_bindings(context, rows.model(), found.all);
  add_separated_chassis(plan, context, found.all);
  add_host_addresses(plan, context, found.all);
  if (!context.options.destroys)
    std::ranges::move(stranded_addresses(context, rows.model()), std::back_inserter(found.all));
  const bool refuses = context.desired.safety.refuses_losses() && !context.options.destroys;
  for (Loss& loss : found.all)
    loss.status = is_accepted(context.options.allowed_losses, loss.subject) ? Loss::Status::accepted
                  : refuses                                                 ? Loss::Status::refused
                                                                            : loss.status;
  return found;
}

std::vector<ResourceId> changes_of_rows(const Plan& plan, const std::vector<const network::Row*>& rows) {
  std::vector<ResourceId> ids;
  for (const network::Row* row : rows) ids.push_back({row->kind->name, std::string(row->marked_key())});
  std::erase_if(ids, [&](const ResourceId& id) { return change_made_to(plan, id) == nullptr; });
  return ids;
}

/// The changes that may interrupt each node. One that restores applied values is a repair, and never waits.
std::multimap<HostName, ResourceId> interrupting_changes(const Plan& plan,
                                                         const resources::Context& context) {
  std::multimap<HostName, ResourceId> changes;
  for (const auto& [node, steps] : steps_by_node(plan))
    for (const NodeStep& step : steps)
      for (const ResourceId& id : plan.steps[step.at].resources)
        if (const Change* change = change_made_to(plan, id); step.effect == Effect::interrupts &&
                                                             change != nullptr &&
                                                             !restores_applied_values(*change, plan, context))
          changes.emplace(node, id);
  return changes;
}

/// A harm that the deferral of single changes does not avoid, or "".
std::string why_all_rows_wait(const Plan& plan, const resources::Context& context, const PlanLosses& found) {
  // Other rows name a router port, so its rename cannot wait alone.
  for (const auto& [id, hindrance] : found.harmful)
    if (id.kind == catalog::logical_router_port().name && change_made_to(plan, id)->touches("name"))
      return hindrance.why;
  if (found.losses.empty()) return "";
  for (const Uuid& port : resources::protected_ports(context)) {
    const std::string subject =
        resources::live_model(context).find(catalog::logical_switch_port(), port)->label();
    if (const auto loss = std::ranges::find(found.losses, subject, &Loss::subject);
        loss != found.losses.end())
      return "the protected port " + loss->text();
  }
  return "";
}

}  // namespace

HeldChanges all_row_changes(const Plan& plan, const std::string& why) {
  HeldChanges held;
  for (const Change& change : plan.changes)
    if (change.verb != Verb::defer && (catalog::find_row_kind(change.id.kind) != nullptr ||
                                       change.id.kind == resources::kGlobalOptionsKind ||
                                       change.id.kind == resources::kProviderObjectsKind))
      held.emplace(change.id, Hindrance(Reason::harmful, why));
  return held;
}

PlanLosses losses_of(const Plan& plan, const resources::Context& context, const health::PlannedRows& rows) {
  if (plan.steps.empty()) return {};
  network::Usage usage;
  for (const Change& change : plan.changes)
    if (const char* verb = stopping_verb(change, context.desired)) {
      usage.stopped.emplace(change.id.name, verb);
      if (change.verb == Verb::remove) usage.removed.insert(change.id.name);
    }
  const std::multimap<HostName, ResourceId> interrupting = interrupting_changes(plan, context);
  for (const auto& [node, id] : interrupting) usage.interrupted.insert(node);
  network::Losses found = compare_with_live(plan, context, rows, std::move(usage));
  PlanLosses result;
  result.losses = std::move(found.all);
  result.impacts = std::move(found.impacts);
  result.has_new_gateway_chassis = !found.moves.empty() || !found.first_standbys.empty();
  if (!found.renamed_names.empty())
    result.warnings.push_back("these DNS names of running guests follow the rename, and stop resolving: " +
                              join(found.renamed_names, ", ") +
                              "; to keep them, set `dns-name` of the port or `dns-domain` of the switch");
  for (const auto& [chassis, routers] : found.first_standbys)
    if (std::ranges::count(health::bfd_peers_of(chassis, context.facts) | std::views::values, true) == 0)
      result.warnings.push_back(fmt::format(
          "the gateway of {}{} gets its first standby, so OVN unbinds it until {} has a BFD session with "
          "another chassis: for a few seconds, or for as long as the standby is down",
          routers.front(), routers.size() == 1 ? "" : fmt::format(" and of {} more", routers.size() - 1),
          chassis));
  if (context.options.destroys) return result;
  for (const network::Harm& harm : found.harms) {
    const bool is_optional = !harm.subject.empty();
    // A plan that is refused keeps the change, so that its loss can be accepted when it is applied.
    if (is_optional && (context.desired.safety.refuses_losses() ||
                        is_accepted(context.options.allowed_losses, harm.subject)))
      continue;
    const std::string advice =
        is_optional ? "; to do it anyway, add" + options_to_accept({harm.subject}) : "";
    std::vector<ResourceId> held = changes_of_rows(plan, harm.rows);
    held.push_back(resources::chassis_id(harm.node));
    if (std::ranges::count(harm.rows, network::Manager::provider, &network::Row::manager) > 0)
      held.insert(held.end(), {resources::provider_gateways_id(context.desired.cluster.name),
                               resources::provider_rows_id(context.desired.cluster.name)});
    std::erase_if(held, [&](const ResourceId& id) { return change_made_to(plan, id) == nullptr; });
    for (auto [one, end] = interrupting.equal_range(harm.carrier); one != end; ++one)
      held.push_back(one->second);
    for (const ResourceId& id : held)
      result.harmful.emplace(id, Hindrance(Reason::harmful, harm.why + advice));
  }
  if (const std::string why = why_all_rows_wait(plan, context, result); !why.empty())
    result.harmful.merge(all_row_changes(plan, why));
  for (const network::GatewayMove& move : found.moves)
    result.moves.push_back({changes_of_rows(plan, move.rows), move.to, move.gateway});
  return result;
}

std::vector<Loss> losses_of_reboots(const std::vector<HostName>& nodes, const resources::Context& context) {
  const Plan nothing;
  const health::PlannedRows rows(context, nothing);
  std::vector<Loss> losses;
  for (const HostName& node : nodes) {
    network::Usage usage;
    usage.stopped.emplace(node, "rebooting");
    network::Losses found = compare_with_live(nothing, context, rows, std::move(usage));
    for (Loss& loss : found.all)
      if (loss.status == Loss::Status::reported &&
          std::ranges::count(found.harms, loss.subject, &network::Harm::subject) > 0)
        loss.status = Loss::Status::refused;
    std::ranges::move(found.all, std::back_inserter(losses));
  }
  return losses;
}

bool needs_bindings(const Plan& plan, const Desired& desired) {
  // No other plan for a sandbox reads them.
  if (desired.mode() == Mode::sandbox)
    return std::ranges::any_of(plan.changes, [](const Change& one) { return one.verb != Verb::create; });
  return std::ranges::any_of(plan.changes, [&](const Change& change) {
    const bool is_port = change.id.kind == catalog::logical_switch_port().name ||
                         change.id.kind == catalog::logical_router_port().name;
    return (is_chassis_part(change.id) && change.verb != Verb::create && change.verb != Verb::defer) ||
           change.id.kind == resources::kContentsKind ||
           (change.id.kind == resources::kProviderObjectsKind && change.verb == Verb::update) ||
           (is_port && (change.verb == Verb::remove || change.verb == Verb::update));
  });
}

std::vector<Probe> gateway_probes_of(const Plan& plan, const resources::Context& context,
                                     const health::PlannedRows& rows, const PlanLosses& found) {
  if (context.desired.nodes.empty() && found.has_new_gateway_chassis && health::live_bindings(context))
    return {{kCluster, health::chassis_sequence_look()}};
  std::set<HostName> nodes;
  for (const PlannedMove& move : found.moves) nodes.insert(move.to);
  for (const auto& [node, steps] : steps_by_node(plan))
    if (std::ranges::any_of(steps, [](const NodeStep& step) { return step.effect >= Effect::changes; }))
      nodes.insert(node);
  return nodes.empty() ? std::vector<Probe>() : Duties(plan, context, rows.model()).probes(nodes);
}

}  // namespace kiln::planner
