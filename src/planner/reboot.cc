#include "planner/reboot.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>

#include "base/text.h"
#include "catalog/catalog.h"
#include "planner/draft.h"
#include "planner/gateways/protection.h"
#include "planner/losses.h"
#include "resources/central/central.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/ovs/workload_unit.h"
#include "resources/provider/provider.h"
#include "resources/relay/relay.h"
#include "resources/resources.h"
#include "resources/steps.h"

namespace kiln::planner {
namespace {

constexpr Duration kBoot{600000};   ///< until the host answers again
constexpr Duration kReady{180000};  ///< then, until a daemon does its work

class RebootPlanning {
 public:
  RebootPlanning(const RunInput& desired, const resources::Placement& placement, const Facts& facts,
                 const Plan& open, const Scope& scope)
      : desired_(desired), facts_(facts), open_(open), scope_(scope), context_(desired, placement, facts) {}

  RollingReboot run() {
    refuse_what_is_not_well();
    put_in_order();
    if (!reboot_.refusals.empty()) return std::move(reboot_);
    find_what_works();
    for (const HostName& name : reboot_.order) add_node(context_.node(name));
    const std::vector<const NodeSpec*> centrals = context_.nodes_with("central");
    if (std::ranges::any_of(reboot_.order, [&](const HostName& name) { return is_central(name); }))
      for (const NodeSpec* central : centrals)
        if (central->drained() && centrals.size() > 1)
          add_hand_over(*central, "hand-back", "a node in maintenance may have become a leader");
    protect_gateways(reboot_.plan, context_, {reboot_.plan, context_, resources::live_model(context_)}, {});
    finish_draft(reboot_.plan, desired_.cluster.name);
    reboot_.plan.losses = losses_of_reboots(reboot_.order, context_);
    return std::move(reboot_);
  }

 private:
  void refuse(std::string why) { reboot_.refusals.push_back(std::move(why)); }
  bool is_central(const HostName& node) const { return context_.placement.has(node, "central"); }

  void refuse_what_is_not_well() {
    if (!open_.empty()) {
      const Change* first = open_.changes.empty() ? nullptr : &open_.changes.front();
      const std::string what = !first                       ? ""
                               : first->verb == Verb::defer ? ": " + first->id.text() + ": " + first->why
                                                            : ", such as " + first->id.text();
      refuse(fmt::format("the hosts do not match the configuration ({}{}): run `kiln apply` first",
                         count_of(open_.changes.size(), "change", "changes"), what));
    }
    if (desired_.has_external_databases()) return;
    for (const auto& [database, members] : context_.memberships)
      if (!members.why_none_may_leave.empty()) refuse(members.why_none_may_leave);
  }

  void put_in_order() {
    std::set<HostName> leaders;
    for (const auto& [database, members] : context_.memberships)
      if (!members.leader.empty()) leaders.insert(members.leader);
    reboot_.leaders = {leaders.begin(), leaders.end()};
    for (const NodeSpec* node : desired_.nodes_in_file_order()) {
      if (!node->stays() || !scope_.has(node->name)) continue;
      reboot_.order.push_back(node->name);
      if (node->ssh.local)
        refuse(node->name +
               " is the local machine, and kiln cannot reboot the machine it runs on: add --exclude " +
               node->name);
      if (!facts_.seen<HostSeen>(node->name, HostLook{}))
        refuse(node->name + ": " +
               facts_.unknown(node->name, HostLook{}).value_or("it does not report its boot id"));
    }
    if (reboot_.order.empty()) refuse("no node is left to reboot");
    std::ranges::stable_sort(reboot_.order, {}, [&](const HostName& name) {
      return std::pair(is_central(name), leaders.contains(name));
    });
  }

  /// What works on each host, as the file has it.
  void find_what_works() {
    units_ = resources::units_to_run(desired_, context_.placement, facts_);
    for (const auto& [name, workload] : desired_.workloads)
      if (workload.has_namespace()) {  // kiln does not recreate an attached interface
        const RowSpec* port = desired_.find(catalog::logical_switch_port(), workload.port);
        if (port || !workload.iface_id.empty())
          ports_[workload.node].push_back(port ? port->row_name() : workload.iface_id);
        if (const std::string lease = resources::expected_lease(workload, port); !lease.empty())
          leases_[workload.node].push_back(resources::lease_gate(workload, lease));
      }
  }

  Step step(const HostName& node, const std::string& what, std::string title, std::string why) const {
    return draft_step("reboot/" + node + ':' + what, node, std::move(title), std::move(why));
  }

  void add(Step step) {
    if (!reboot_.plan.steps.empty()) {
      const Step& last = reboot_.plan.steps.back();
      step.needs = {{last.id, last.host == step.host
                                  ? "the steps of one node run in order"
                                  : last.host + " must be healthy again before the next node is rebooted"}};
    }
    reboot_.plan.steps.push_back(std::move(step));
  }

  void add_node(const NodeSpec& node) {
    if (is_central(node.name) && context_.nodes_with("central").size() > 1)
      add_hand_over(node, "hand-over", "rebooting a leader would make its clients wait for an election");
    if (!node.drained()) add_stop(node);
    add_reboot(node);
  }

  /// Both databases go on without this one.
  std::vector<Gate> quorums_without(const NodeSpec& node) const {
    std::vector<Gate> guards;
    for (const auto& [database, members] : context_.memberships)
      guards.push_back(resources::guard(resources::quorum_kept(
          context_, database, members, {resources::ssl_address(node.address, raft_port(database))})));
    return guards;
  }

  /// Which of them leads by then is not known yet: one that follows has nothing to hand over.
  void add_hand_over(const NodeSpec& node, const char* name, const char* why) {
    Step hand_over = step(node.name, name, "transfer database leadership to other members", why);
    for (const Database database : kClustered) hand_over.actions.push_back(HandOver{database});
    for (const Database database : kClustered)
      hand_over.gates.push_back({node.name, MemberFollows{database}, resources::kAgreement});
    hand_over.risk = Risk::control_plane;
    hand_over.guards = quorums_without(node);
    add(std::move(hand_over));
  }

  void add_stop(const NodeSpec& node) {
    std::vector<std::string> stopped;
    Step stop = step(node.name, "stop", "", "other nodes must take over before the reboot");
    std::vector<HostName> others;
    for (const NodeSpec* central : context_.nodes_with("central"))
      if (central->name != node.name && !central->drained()) others.push_back(central->name);
    if (is_central(node.name) && !others.empty()) {
      stop.actions.push_back(UnitAction{resources::kNorthdUnit, UnitVerb::stop});
      stop.gates.push_back({node.name, NorthdActive{others}, resources::kAgreement});
      stopped.emplace_back("ovn-northd");
    }
    if (runs_controller(node)) {
      stop.actions.push_back(resources::stop_chassis(facts_, node));
      if (!desired_.has_external_databases())
        stop.gates.push_back({kCluster, ChassisGone{node.name}, resources::kAgreement});
      stopped.emplace_back("ovn-controller");
    }
    if (stopped.empty()) return;
    stop.title = "stop " + join(stopped, " and ");
    stop.risk = Risk::data_plane;
    add(std::move(stop));
  }

  void add_reboot(const NodeSpec& node) {
    const std::string boot_id = facts_.seen<HostSeen>(node.name, HostLook{})->boot_id;
    Step reboot = step(node.name, "reboot", "reboot and wait until the node is healthy",
                       "the node was selected for reboot");
    // Short, as a host that goes down may leave the connection open.
    reboot.deadline = Duration{15000};
    if (is_central(node.name)) reboot.guards = quorums_without(node);
    reboot.actions.push_back(Reboot{boot_id});
    reboot.gates.push_back({node.name, Rebooted{boot_id}, kBoot});
    if (is_central(node.name))
      for (const Database database : kClustered)
        reboot.gates.push_back({node.name, DatabaseConnected{database}, kReady});
    for (const std::string& unit : units_[node.name])
      reboot.gates.push_back({node.name, UnitActive{unit}, kReady});
    if (is_central(node.name) && !node.drained())
      reboot.gates.push_back({node.name, NorthdRunning{}, kReady});
    if (resources::runs_relay(desired_, context_.placement, node.name)) {
      reboot.gates.push_back(resources::relay_gate(context_, node));
      reboot.gates.back().deadline = kReady;
    }
    if (resources::runs_provider(desired_, context_.placement, node.name)) {
      const ProviderLook provider = resources::provider_look(desired_.provider, node);
      reboot.gates.push_back({node.name, ProviderAnswers{provider.address, provider.port}, kReady});
    }
    if (runs_controller(node)) {
      add_gates_of_chassis(node, reboot);
      std::ranges::copy(leases_[node.name], std::back_inserter(reboot.gates));
    }
    reboot.risk = is_central(node.name) ? Risk::quorum : Risk::data_plane;
    add(std::move(reboot));
  }

  void add_gates_of_chassis(const NodeSpec& node, Step& reboot) const {
    if (desired_.has_external_databases()) {
      reboot.gates.push_back({node.name, ControllerConnected{}, kReady});
      return;
    }
    reboot.gates.push_back(
        {node.name, ChassisRegistered{node.name, node.encap_ips(), node.encap.types}, kReady});
    if (node.bgp.is_on() && node.bgp.daemon != "none")
      reboot.gates.push_back({node.name, BgpEstablished{node.bgp.daemon}, kReady});
    if (const auto ports = ports_.find(node.name); ports != ports_.end())
      for (const std::string& port : ports->second) reboot.gates.push_back({kCluster, PortUp{port}, kReady});
  }

  bool runs_controller(const NodeSpec& node) const {
    const auto units = units_.find(node.name);
    return units != units_.end() && units->second.contains(resources::kControllerUnit);
  }

  const RunInput& desired_;
  const Facts& facts_;
  const Plan& open_;
  const Scope& scope_;
  resources::Context context_;
  std::map<HostName, std::set<std::string>> units_;
  std::map<HostName, std::vector<std::string>> ports_;  ///< of workloads
  std::map<HostName, std::vector<Gate>> leases_;
  RollingReboot reboot_;
};

}  // namespace

std::string reboot_step_id(const HostName& node) {
  return "reboot/" + node + ":reboot";
}

std::vector<Probe> reboot_probes(const RunInput& desired, const Facts& facts, const Scope& scope) {
  std::vector<std::string> problems;  // they are in the plan that is open
  const resources::Placement placement = resources::place(desired, facts, problems);
  const resources::Context context(desired, placement, facts);
  std::set<HostName> nodes;
  for (const auto& [name, node] : desired.nodes)
    if (scope.has(name)) nodes.insert(name);
  return Duties(Plan(), context, resources::live_model(context)).probes(nodes);
}

RollingReboot plan_reboot(const RunInput& desired, const Facts& facts, const Plan& open, const Scope& scope) {
  std::vector<std::string> problems;  // they are in the plan that is open
  const resources::Placement placement = resources::place(desired, facts, problems);
  return RebootPlanning(desired, placement, facts, open, scope).run();
}

}  // namespace kiln::planner
