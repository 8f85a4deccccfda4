#include "resources/ovs/unwanted_bridge.h"

#include <algorithm>

#include "base/text.h"
#include "resources/bgp/bgp.h"
#include "resources/daemon_status.h"
#include "resources/nb/rows.h"
#include "resources/ovs/bridge_ports.h"
#include "resources/ovs/bridge_steps.h"
#include "resources/ovs/bridge_unit.h"
#include "resources/ovs/plugged.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/paths.h"
#include "resources/steps.h"

// Kind `bridge/<node>/<name>` of a bridge of ours that the file no longer has, and of the integration bridge
// of a node that is no chassis any more.

namespace kiln::resources {
namespace {

bool is_of_ovn(const ovsdb::Row& port) {
  return std::ranges::any_of(column(port, "external_ids").pairs(), [](const auto& pair) {
    const auto* key = std::get_if<std::string>(&pair.first);
    return key && key->starts_with("ovn-");
  });
}

class UnwantedBridge : public Resource {
 public:
  UnwantedBridge(const Context& context, const NodeSpec& node, const std::string& name, Uuid row)
      : Resource(bridge_id(node.name, name), node.name,
                 node.stays() ? node.places.self : place_of_services(node)),
        name_(name),
        row_(row),
        cluster_(context.desired.cluster.name),
        stays_(outlives_configuration(context, node, name)),
        links_(context.facts, node.name),
        pairs_(remove_unused_pairs(links_, name, planned_links(context, node))) {
    if (context.facts.seen(node.name, FileLook{kGuardPath}))
      needs_.push_back({guard_id(node.name), "an earlier rollback timer would undo the change"});
    needs_.push_back({chassis_id(node.name), "ovn-controller must stop using the bridge first"});
    needs_.push_back({chassis_options_id(node.name), "the bridge is removed from the bridge mappings first"});
    if (context.facts.seen(node.name, FileLook{kBgpLinksPath}))
      needs_.push_back({bgp_ports_id(node.name), "the bridge is removed from the bridge mappings first"});
    for (ResourceId& id : unwanted_workloads(context, node.name))
      needs_.push_back({std::move(id), "the bridge's ports are deleted first"});
    if (!context.placement.has(node.name, "switch")) return;  // nobody takes anything over
    for (const auto& [other, bridge] : node.bridges)
      if (hands_over(context.facts, node.name, row, links_.plugged(bridge)))
        needs_.push_back(
            {bridge_id(node.name, other), "the new bridge takes over the port and address first"});
  }

  std::vector<Probe> probes() const override {
    return {{host(), bridges_look()},
            {host(), ports_look()},
            {host(), interfaces_look()},
            {host(), UnitLook{kSwitchUnit}},
            {host(), HostLook{}}};
  }
  std::optional<State> wanted() const override { return std::nullopt; }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    const ovsdb::Row* bridge = find_row(facts.seen<RowsSeen>(host(), bridges_look()), row_);
    if (!bridge) return Absent{};
    if (const auto* ports = facts.seen<RowsSeen>(host(), ports_look()); ports && !stays_)
      if (const auto others = foreign_ports(*ports, *bridge, cluster_); !others.empty())
        return Foreign{"bridge " + name_ + " on " + host() + " has unmanaged ports: " + join(others, ", ") +
                       "; remove them first"};
    return State{{"bridge", name_}};
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (const auto cut = links_.ssh_cut_by(links_.without(name_)); cut && !stays_)
      return fail(ErrorCode::precondition, why_way_in_stays(*cut, host()));
    Step step = make_step(change, stays_ ? "keep" : "remove", "delete bridge " + name_);
    const std::string unit = bridge_unit(name_);
    // A daemon that is down would leave the bridge in the kernel.
    const bool runs = is_active(facts, host(), kSwitchUnit);
    // The unit, of a bridge with an address or a port, goes first and the row last: by the row a killed run
    // is found.
    step.actions = {UnitAction{unit, UnitVerb::disable}, UnitAction{unit, UnitVerb::stop},
                    RemoveFile{unit_path(unit)}, DaemonReload{}};
    if (name_ != kIntegrationBridge) step.actions.emplace_back(RemoveFile{bridge_rule_look(name_).path});
    if (stays_) {
      step.title = "stop managing bridge " + name_ + ", which the host needs";
      auto mutations = set_record(kOwnerKey, "");
      // An ovn-controller that has stopped leaves its patch ports.
      for (const auto& [name, port] : ports_where(facts, is_of_ovn))
        mutations.push_back({"ports", "delete", ovsdb::Value(port)});
      step.actions.emplace_back(Transact{
          Database::open_vswitch, {ovsdb::Mutate{"Bridge", ovsdb::by_uuid(row_), std::move(mutations)}}});
      return only(std::move(step));
    }
    append(step.actions, pairs_);
    step.actions.emplace_back(
        Transact{Database::open_vswitch,
                 {ovsdb::Mutate{"Open_vSwitch", {}, {{"bridges", "delete", ovsdb::Value(row_)}}}}});
    const bool is_guarded = name_ != kIntegrationBridge &&
                            links_.may_carry_ssh({.name = name_, .port = "", .address = "", .places = {}});
    if (is_guarded) {
      step.actions.insert(step.actions.begin(), GuardRows{{name_}, own_ports(facts), {}});
      step.actions.emplace_back(AwaitSwitch{});
    }
    if (!runs) step.actions.insert(step.actions.begin(), UnitAction{kSwitchUnit, UnitVerb::start});
    if (is_guarded) guard_bridge(step, name_, {}, links_);
    // With its last bridge ovs-vswitchd gives the datapath back to the kernel: not before that may it stop.
    step.gates.push_back({host(), LinkGone{name_}, Duration{20000}});
    step.risk = Risk::data_plane;
    return only(std::move(step));
  }

 private:
  std::map<std::string, Uuid> ports_where(const Facts& facts, const auto& holds) const {
    std::map<std::string, Uuid> found;
    if (const ovsdb::Row* bridge = find_row(facts.seen<RowsSeen>(host(), bridges_look()), row_))
      for (const Uuid& uuid : column(*bridge, "ports").as_uuids())
        if (const ovsdb::Row* port = find_row(facts.seen<RowsSeen>(host(), ports_look()), uuid);
            port && holds(*port))
          found.emplace(text_in(*port, "name"), uuid);
    return found;
  }

  std::vector<std::string> own_ports(const Facts& facts) const {
    std::vector<std::string> names;
    for (const auto& [name, uuid] :
         ports_where(facts, [&](const ovsdb::Row& port) { return is_of(port, cluster_); }))
      if (name != name_) names.push_back(name);
    return names;
  }

  std::string name_;
  Uuid row_;
  std::string cluster_;
  bool stays_;
  HostLinks links_;
  std::vector<Action> pairs_;
};

}  // namespace

std::vector<std::string> foreign_ports(const RowsSeen& ports, const ovsdb::Row& bridge,
                                       const std::string& cluster) {
  std::vector<std::string> names;
  const std::string bridge_name = column(bridge, "name").as_string().value_or("");
  for (const Uuid& uuid : column(bridge, "ports").as_uuids()) {
    const auto port = ports.rows().find(uuid);
    if (port == ports.rows().end()) continue;
    const std::string name = column(port->second, "name").as_string().value_or("");
    if (!is_of(port->second, cluster) && !is_of_ovn(port->second) && name != bridge_name)
      names.push_back(name);
  }
  return names;
}

std::optional<Uuid> port_of_bridge(const Facts& facts, const HostName& host, const Uuid& bridge,
                                   const std::string& name) {
  const ovsdb::Row* row = find_row(facts.seen<RowsSeen>(host, bridges_look()), bridge);
  const auto* ports = facts.seen<RowsSeen>(host, ports_look());
  if (!row) return std::nullopt;
  for (const Uuid& uuid : column(*row, "ports").as_uuids())
    if (const ovsdb::Row* port = find_row(ports, uuid);
        port &&
        (column(*port, "name").as_string() == name || interfaces_of_port(facts, host, *port).contains(name)))
      return uuid;
  return std::nullopt;
}

bool hands_over(const Facts& facts, const HostName& host, const Uuid& bridge, const BridgeSpec& to) {
  for (const std::string& interface : to.interfaces())
    if (port_of_bridge(facts, host, bridge, interface)) return true;
  const auto* bridges = facts.seen<RowsSeen>(host, bridges_look());
  const auto* seen = facts.seen<HostSeen>(host, HostLook{});
  if (!bridges || !seen) return false;
  const LinkSeen* link = seen->find_link(column(bridges->rows().at(bridge), "name").as_string().value_or(""));
  return link && std::ranges::find(link->addresses, to.address) != link->addresses.end();
}

std::map<std::string, Uuid> unwanted_bridges(const Context& context, const NodeSpec& node) {
  const auto* rows = context.facts.seen<RowsSeen>(node.name, bridges_look());
  if (!rows) return {};
  std::map<std::string, Uuid> lost;
  const bool has_switch = context.placement.has(node.name, "switch");
  for (const auto& [name, uuid] : owned_names(*rows, context.desired.cluster.name, kBridgeKind)) {
    const ResourceId id{kBridgeKind, name};
    if (id.parent() != node.name) continue;
    const std::string bridge(id.own_name());
    const bool wanted = bridge == kIntegrationBridge ? context.placement.has(node.name, "chassis")
                                                     : node.bridges.contains(bridge);
    if (!wanted || !has_switch) lost.emplace(bridge, uuid);
  }
  return lost;
}

bool is_adopted(const Context& context, const HostName& host, const std::string& bridge) {
  // A rollback may give a bridge another uuid, but keeps the mark that kiln puts on the local port of its
  // own.
  const ovsdb::Row* local = row_named(context.facts, host, ports_look(), bridge);
  return row_named(context.facts, host, bridges_look(), bridge) &&
         !(local && is_of(*local, context.desired.cluster.name)) &&
         !find_row(context.facts.seen<RowsSeen>(host, bridges_look()),
                   row_uuid(context.mark(bridge_id(host, bridge))));
}

std::vector<Look> unread_units(const Facts& facts, const HostName& host, const std::string& cluster) {
  std::vector<Look> looks;
  if (const auto* rows = facts.seen<RowsSeen>(host, bridges_look()))
    for (const auto& [name, uuid] : rows->names()) {
      const ovsdb::Row& row = rows->rows().at(uuid);
      const FileLook unit{unit_path(bridge_unit(name))};
      if (name != kIntegrationBridge && is_of(row, cluster) && !facts.all().contains({host, unit}) &&
          uuid != row_uuid(column(row, "external_ids").at(kOwnerKey).value_or("")))
        looks.emplace_back(unit);
    }
  return looks;
}

bool outlives_configuration(const Context& context, const NodeSpec& node, const std::string& bridge) {
  return is_adopted(context, node.name, bridge) &&
         !context.facts.unknown(node.name, FileLook{unit_path(bridge_unit(bridge))}) &&
         is_needed_by_host(context, node, bridge);
}

bool is_needed_by_host(const Context& context, const NodeSpec& node, const std::string& bridge) {
  const HostLinks links(context.facts, node.name);
  return std::ranges::any_of(links.cut_by(links.without(bridge)), [&](const HeldAddress& one) {
    return (one.ip() == links.ssh_address() || one.ip() == node.address) &&
           one.address != address_in_unit(context.facts, node.name, bridge);
  });
}

HostLinks planned_links(const Context& context, const NodeSpec& node,
                        const std::function<bool(const std::string&)>& changes) {
  HostLinks links(context.facts, node.name);
  if (context.placement.has(node.name, "switch"))
    for (const auto& [name, bridge] : node.bridges)
      if (!changes || changes(name)) links = links.with(bridge);
  for (const auto& [name, row] : unwanted_bridges(context, node))
    if ((!changes || changes(name)) && !outlives_configuration(context, node, name))
      links = links.without(name);
  return links;
}

void make_unwanted_bridges(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    for (const auto& [name, row] : unwanted_bridges(context, *node))
      resources.push_back(std::make_unique<UnwantedBridge>(context, *node, name, row));
}

}  // namespace kiln::resources
