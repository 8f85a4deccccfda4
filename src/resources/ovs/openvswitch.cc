#include <algorithm>

#include "base/text.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/daemon_status.h"
#include "resources/kinds.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/paths.h"
#include "resources/steps.h"

// Kind `openvswitch/<node>`: ovsdb-server and ovs-vswitchd of the host, with the chassis's name where they
// look for it at every start.

namespace kiln::resources {
namespace {

class OpenVswitch : public Resource {
 public:
  OpenVswitch(const Context& context, const NodeSpec& node)
      : Resource(openvswitch_id(node.name), node.name, node.places.at("services")),
        system_id_(node.name),
        mark_(file_header(context.desired.cluster.name, id().text())) {}

  std::vector<Probe> probes() const override {
    return {{host(), UnitLook{kOpenVswitchUnit}},
            {host(), UnitLook{kSwitchServerUnit}},
            {host(), UnitLook{kSwitchUnit}},
            {host(), FileLook{kSystemIdPath}},
            {host(), FileLook{kSwitchMarkPath}}};
  }
  std::optional<State> wanted() const override {
    State state;
    add_file_wanted(state, kSwitchMarkPath);
    add_unit_wanted(state, kOpenVswitchUnit);
    for (const char* unit : {kSwitchServerUnit, kSwitchUnit}) state[unit] = std::string("active");
    // ovs-ctl rewrites external_ids:system-id from this file at every start (ovs-ctl(8), --system-id=random).
    state[kSystemIdPath] = system_id_;
    return state;
  }
  std::vector<Need> needs() const override {
    return {{packages_id(host()), "the openvswitch-switch package provides the daemons"}};
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    State state;
    add_unit_seen(facts, host(), kOpenVswitchUnit, state);
    for (const char* unit : {kSwitchServerUnit, kSwitchUnit})
      if (const auto* seen = facts.seen<UnitSeen>(host(), UnitLook{unit})) state[unit] = seen->active_state;
    const auto* file = facts.seen<FileSeen>(host(), FileLook{kSystemIdPath});
    if (file) state[kSystemIdPath] = std::string(trim(file->content));
    add_file_seen(facts, host(), kSwitchMarkPath, mark_, state);
    return state.empty() ? Observation(Absent{}) : Observation(state);
  }

  Steps steps(const Change& change, const Facts&, Random&) const override {
    std::vector<Step> steps;
    Step name = make_step(change, "system-id", "set the chassis name (system-id)");
    if (change.touches(kSwitchMarkPath)) name.actions.push_back(WriteFile{kSwitchMarkPath, mark_, 0644});
    if (change.touches(kSystemIdPath))
      name.actions.push_back(WriteFile{kSystemIdPath, system_id_ + '\n', 0644});
    add_step(steps, std::move(name));

    Step run = make_step(change, "run", "start Open vSwitch");
    if (change.touches(at_boot(kOpenVswitchUnit)))
      run.actions.push_back(UnitAction{kOpenVswitchUnit, UnitVerb::enable});
    // The oneshot may be active while a daemon of it is not: start each.
    for (const char* unit : {kSwitchServerUnit, kSwitchUnit, kOpenVswitchUnit})
      if (change.touches(unit)) run.actions.push_back(UnitAction{unit, UnitVerb::start});
    run.gates.push_back({host(), DatabaseConnected{Database::open_vswitch}, Duration{30000}});
    run.gates.push_back({host(), UnitActive{kSwitchUnit}, Duration{30000}});
    run.risk = Risk::data_plane;
    if (!run.actions.empty()) steps.push_back(std::move(run));
    return steps;
  }

 private:
  std::string system_id_;
  std::string mark_;
};

/// On a node that the file no longer gives a switch. Its mark goes last.
class UnwantedOpenVswitch : public Resource {
 public:
  UnwantedOpenVswitch(const Context& context, const NodeSpec& node)
      : Resource(openvswitch_id(node.name), node.name, place_of_services(node)),
        cluster_(context.desired.cluster.name) {
    needs_.push_back({chassis_id(node.name), "ovn-controller is stopped before Open vSwitch"});
    needs_.push_back({chassis_options_id(node.name), "the options are removed before Open vSwitch stops"});
    for (const auto& [bridge, row] : unwanted_bridges(context, node))
      needs_.push_back({bridge_id(node.name, bridge), "bridges are deleted before Open vSwitch stops"});
    if (const auto* bridges = context.facts.seen<RowsSeen>(node.name, bridges_look()))
      is_needed_ = std::ranges::any_of(bridges->names(), [&](const auto& named) {
        return is_adopted(context, node.name, named.first) && is_needed_by_host(context, node, named.first);
      });
    for (ResourceId& id : unwanted_workloads(context, node.name))
      needs_.push_back({std::move(id), "workload ports are deleted before Open vSwitch stops"});
  }
  std::vector<Probe> probes() const override { return marks_of_openvswitch(host()); }
  std::optional<State> wanted() const override { return std::nullopt; }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    if (facts.absent(host(), FileLook{kSwitchMarkPath})) return Absent{};
    if (is_needed_) return State{{kSwitchMarkPath, std::string("current")}};
    if (const auto* bridges = facts.seen<RowsSeen>(host(), bridges_look()))
      for (const auto& [uuid, row] : bridges->rows())
        if (!is_of(row, cluster_))
          return Foreign{"bridge " + column(row, "name").as_string().value_or("") + " on " + host() +
                         " is not managed by kiln, so Open vSwitch keeps running"};
    State state;
    for (const char* unit : {kSwitchServerUnit, kSwitchUnit})
      if (const auto* seen = facts.seen<UnitSeen>(host(), UnitLook{unit})) state[unit] = seen->active_state;
    add_unit_seen(facts, host(), kOpenVswitchUnit, state);
    state[kSwitchMarkPath] = std::string("current");
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (is_needed_) {
      Step release = make_step(change, "keep", "stop managing Open vSwitch, which the host needs");
      release.actions = {RemoveFile{kSystemIdPath}, RemoveFile{kSwitchMarkPath}};
      return only(std::move(release));
    }
    std::vector<Step> steps;
    // Its row may be gone and the daemon not have removed the link yet, if kiln was killed in between.
    Step wait = make_step(change, "wait", "");
    // A daemon that is stopped never removes it; the link then stays until the next reboot.
    if (is_active(facts, host(), kSwitchUnit) && unwanted_link_remains(facts))
      wait.gates.push_back({host(), LinkGone{kIntegrationBridge}, Duration{20000}});
    add_step(steps, std::move(wait));
    Step step = make_step(change, "stop", "stop and disable Open vSwitch");
    step.actions = {UnitAction{kOpenVswitchUnit, UnitVerb::disable},
                    UnitAction{kSwitchUnit, UnitVerb::stop},
                    UnitAction{kSwitchServerUnit, UnitVerb::stop},
                    UnitAction{kOpenVswitchUnit, UnitVerb::stop},
                    RemoveFile{kSystemIdPath},
                    RemoveFile{kSwitchMarkPath}};
    step.risk = Risk::data_plane;
    steps.push_back(std::move(step));
    return steps;
  }

 private:
  bool unwanted_link_remains(const Facts& facts) const {
    const auto* seen = facts.seen<HostSeen>(host(), HostLook{});
    const auto* bridges = facts.seen<RowsSeen>(host(), bridges_look());
    return seen && seen->find_link(kIntegrationBridge) && bridges &&
           !bridges->names().contains(kIntegrationBridge);
  }

  std::string cluster_;
  bool is_needed_ = false;  ///< the host has its own address on a bridge
};

}  // namespace

std::vector<Probe> marks_of_openvswitch(const HostName& host) {
  return {{host, FileLook{kSwitchMarkPath}},
          {host, UnitLook{kOpenVswitchUnit}},
          {host, UnitLook{kSwitchServerUnit}},
          {host, UnitLook{kSwitchUnit}},
          {host, HostLook{}},
          {host, bridges_look()}};
}

void make_openvswitch(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.nodes_with("switch"))
    resources.push_back(std::make_unique<OpenVswitch>(context, *node));
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (!context.placement.has(node->name, "switch") &&
        context.facts.seen<FileSeen>(node->name, FileLook{kSwitchMarkPath}))
      resources.push_back(std::make_unique<UnwantedOpenVswitch>(context, *node));
}

}  // namespace kiln::resources
