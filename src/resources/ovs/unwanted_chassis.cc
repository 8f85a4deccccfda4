#include "resources/ovs/unwanted_chassis.h"

#include "base/text.h"
#include "resources/bgp/bgp.h"
#include "resources/central/quorum_needed.h"
#include "resources/daemon.h"
#include "resources/daemon_status.h"
#include "resources/kinds.h"
#include "resources/nb/rows.h"
#include "resources/ovs/cms_options.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "resources/podman/podman.h"
#include "resources/provider/gateways.h"
#include "resources/relay/remotes.h"
#include "resources/steps.h"

// Kind `chassis/<node>` of a node that the file no longer makes a chassis: ovn-controller exits, which takes
// its rows out of the southbound (ovn-controller(8), exit); what is left of them is deleted. Of a node that
// is dead only the rows go.

namespace kiln::resources {
namespace {

/// By uuid: rows that ovn-controller deletes first are no longer found, and a new registration is not hit.
ovsdb::Transaction forget(const Facts& facts, const std::string& chassis) {
  ovsdb::Transaction transaction;
  for (const RowsLook& look : {chassis_look(), chassis_private_look()})
    if (const auto* rows = facts.seen<RowsSeen>(kCluster, look))
      for (auto [row, end] = rows->names().equal_range(chassis); row != end; ++row)
        transaction.push_back(ovsdb::Delete{look.table, ovsdb::by_uuid(row->second)});
  return transaction;
}

std::optional<std::string> add_rows(const Facts& facts, const std::string& chassis, State& state) {
  for (const RowsLook& look : {chassis_look(), chassis_private_look()}) {
    if (auto why = facts.unknown(kCluster, look)) return why;
    if (row_named(facts, kCluster, look, chassis)) state[look.table] = chassis;
  }
  return std::nullopt;
}

class UnwantedChassis : public Resource {
 public:
  UnwantedChassis(const Context& context, const NodeSpec& node)
      : Resource(chassis_id(node.name), node.name, place_of_services(node)),
        has_rows_(!context.desired.has_external_databases() && !context.placement.centrals.empty()),
        stop_(stop_chassis(context.facts, node)) {
    needs_ = context.needs_of_members(Database::southbound,
                                      "deleting the chassis rows needs the southbound database");
    for (Need& need : needs_of_former_gateway(context, node.name, "exit")) needs_.push_back(std::move(need));
    for (ResourceId& id : unwanted_workloads(context, node.name))
      needs_.push_back({std::move(id), "ovn-controller must release its ports before it stops"});
    needs_.push_back({podman_id(node.name), "the containers on its networks must stop first"});
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes = marks_of_chassis(host());
    if (has_rows_)
      probes.insert(probes.end(), {{kCluster, chassis_look()}, {kCluster, chassis_private_look()}});
    return probes;
  }
  std::optional<State> wanted() const override { return std::nullopt; }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, marks_of_chassis(host()))) return Unknown{*why};
    State state;
    if (has_rows_)
      if (auto why = add_rows(facts, host(), state)) return Unknown{*why};
    if (facts.absent(host(), FileLook{controller_environment_path()}) && state.empty()) return Absent{};
    if (const auto* unit = facts.seen<UnitSeen>(host(), UnitLook{kControllerUnit}))
      state[kControllerUnit] = unit->active_state;
    if (const auto* unit = facts.seen<UnitSeen>(host(), UnitLook{kHostUnit}))
      state[at_boot(kHostUnit)] = unit->file_state;
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    std::vector<Step> steps;
    Step exit = make_step(change, "exit", "stop and disable ovn-controller");
    exit.actions = {UnitAction{kHostUnit, UnitVerb::disable}, stop_};
    if (is_masked(facts.seen<UnitSeen>(host(), UnitLook{kControllerUnit})))  // it was in maintenance
      exit.actions.push_back(UnitAction{kControllerUnit, UnitVerb::unmask});
    exit.actions.push_back(UnitAction{kHostUnit, UnitVerb::stop});
    exit.risk = Risk::data_plane;
    steps.push_back(std::move(exit));
    if (has_rows_) add_after_stop(steps, forget_step(change, facts, host()), facts, host());
    Step clean = make_step(change, "clean", "remove the settings of ovn-controller");
    if (ovsdb::Transaction keys = take_keys(facts); !keys.empty())
      clean.actions.push_back(Transact{Database::open_vswitch, std::move(keys)});
    // The environment file goes last: it marks what is to be done.
    clean.actions.insert(clean.actions.end(), {RemoveFile{drop_in_path(kControllerUnit)}, DaemonReload{},
                                               RemoveFile{controller_environment_path()}});
    steps.push_back(std::move(clean));
    return steps;
  }

 private:
  ovsdb::Transaction take_keys(const Facts& facts) const {
    const ovsdb::Value* external_ids = switch_external_ids(facts, host());
    if (!external_ids) return {};
    std::vector<ovsdb::Atom> keys;
    for (const char* key : {"ovn-remote", "ovn-encap-type", "ovn-encap-ip", "ovn-remote-probe-interval",
                            kDatapathType, kEncapDefault, kCentralsKey})
      if (external_ids->at(key)) keys.emplace_back(std::string(key));
    ovsdb::Transaction transaction;
    if (!keys.empty())
      transaction.emplace_back(
          ovsdb::Mutate{"Open_vSwitch", {}, {{"external_ids", "delete", ovsdb::Value::set(keys)}}});
    if (const std::string options = external_ids->at(kCmsOptions).value_or("");
        !serial_number_in(options).empty())
      transaction.emplace_back(set_serial_number(options, ""));
    return transaction;
  }

  bool has_rows_;  ///< in a southbound that is ours and goes on
  StopChassis stop_;
};

/// Of a node that will never come back: nobody else would take its rows out.
class DeadChassis : public Resource {
 public:
  explicit DeadChassis(const NodeSpec& node)
      : Resource(chassis_id(node.name), kCluster, place_of_services(node)), node_(node.name) {}
  std::vector<Probe> probes() const override {
    return {{kCluster, chassis_look()}, {kCluster, chassis_private_look()}, {node_, HostLook{}}};
  }
  std::optional<State> wanted() const override { return std::nullopt; }
  /// Those who let its servers go have not heard them; of a chassis alone nobody could tell.
  std::vector<Need> needs() const override {
    const std::string reason =
        "the dead node's database members are removed first, which confirms that it is down";
    return {{database_id(node_, Database::northbound), reason},
            {database_id(node_, Database::southbound), reason}};
  }
  Observation observe(const Facts& facts) const override {
    State state;
    if (auto why = add_rows(facts, node_, state)) return Unknown{*why};
    return state.empty() ? Observation(Absent{}) : Observation(state);
  }
  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (const std::string why = why_not_dead(facts, node_); !why.empty())
      return fail(ErrorCode::precondition, why);
    return only(forget_step(change, facts, node_));
  }

 private:
  std::string node_;
};

/// Of a node that stays a chassis when the last central has gone, as the file says it may: as long as it is
/// told of databases, it is taken for a sign that there are some. ovn-controller runs on, with the flows that
/// it has.
class ChassisOfNone : public Resource {
 public:
  ChassisOfNone(const Context& context, const NodeSpec& node)
      : Resource(chassis_id(node.name), node.name, place_of_services(node)) {
    for (const NodeSpec* other : context.desired.nodes_in_file_order())
      needs_.push_back({database_id(other->name, Database::southbound),
                        "the chassis keeps its ovn-remote setting until the databases are removed"});
  }
  std::vector<Probe> probes() const override { return {{host(), open_vswitch_look()}}; }
  std::optional<State> wanted() const override {
    return State{{kRemoteAttribute, std::string("of no database")}};
  }
  Observation observe(const Facts& facts) const override {
    if (auto why = facts.unknown(host(), open_vswitch_look())) return Unknown{*why};
    const auto remote = switch_external_id(facts, host(), "ovn-remote");
    return State{{kRemoteAttribute, remote.value_or("of no database")}};
  }
  Steps steps(const Change& change, const Facts&, Random&) const override {
    Step step = make_step(change, "external-ids", "clear ovn-remote");
    step.actions.push_back(Transact{
        Database::open_vswitch,
        {ovsdb::Mutate{
            "Open_vSwitch",
            {},
            {{"external_ids", "delete", ovsdb::Value::set({ovsdb::Atom(std::string("ovn-remote"))})}}}}});
    step.risk = Risk::data_plane;
    return only(std::move(step));
  }
};

bool is_registered(const Facts& facts, const std::string& chassis) {
  State rows;
  return !add_rows(facts, chassis, rows) && !rows.empty();
}

}  // namespace

/// The sessions of a BGP daemon pass through br-int, and ovn-controller withdraws the routes only as it
/// exits.
StopChassis stop_chassis(const Facts& facts, const NodeSpec& node) {
  constexpr int kWithdrawalSeconds = 2;
  return {node.bgp.is_on() || facts.seen(node.name, FileLook{kBgpLinksPath}) != nullptr ? kWithdrawalSeconds
                                                                                        : 0};
}

Step forget_step(const Change& change, const Facts& facts, const std::string& chassis) {
  Step step = make_step(change, "forget", "delete chassis " + chassis + " from OVN_Southbound");
  step.host = kCluster;
  if (ovsdb::Transaction rows = forget(facts, chassis); !rows.empty())
    step.actions.push_back(Transact{Database::southbound, std::move(rows)});
  step.risk = Risk::data_plane;
  return step;
}

void add_after_stop(std::vector<Step>& steps, Step forget, const Facts& facts, const HostName& host) {
  const auto* status = facts.seen<TextSeen>(host, connection_status_look());
  const bool comes_first =
      status != nullptr && trim(status->text) == "not connected" && !steps.empty() && !forget.actions.empty();
  add_step(steps, std::move(forget));
  if (comes_first) std::iter_swap(steps.end() - 1, steps.end() - 2);
}

std::vector<ResourceId> unwanted_workloads(const Context& context, const HostName& host) {
  std::vector<ResourceId> ids;
  if (const auto* ports = context.facts.seen<RowsSeen>(host, ports_look()))
    for (const auto& [name, uuid] : owned_names(*ports, context.desired.cluster.name, kWorkloadKind))
      ids.push_back(unwanted_workload_id(name, host));
  return ids;
}

std::vector<Probe> marks_of_chassis(const HostName& host) {
  return {{host, FileLook{controller_environment_path()}},
          {host, UnitLook{kControllerUnit}},
          {host, UnitLook{kHostUnit}},
          {host, open_vswitch_look()}};
}

void make_unwanted_chassis(const Context& context, Resources& resources) {
  const bool ours = !context.desired.has_external_databases();
  const bool none = ours && databases_end(context);
  for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
    const bool made =
        context.facts.seen<FileSeen>(node->name, FileLook{controller_environment_path()}) != nullptr;
    if (context.placement.has(node->name, "chassis")) {
      if (none && made && switch_external_id(context.facts, node->name, "ovn-remote"))
        resources.push_back(std::make_unique<ChassisOfNone>(context, *node));
      continue;
    }
    if (made || (ours && is_registered(context.facts, node->name)))
      resources.push_back(std::make_unique<UnwantedChassis>(context, *node));
  }
  if (!ours) return;
  for (const auto& [name, node] : context.desired.dead)
    if (is_registered(context.facts, name)) resources.push_back(std::make_unique<DeadChassis>(node));
}

}  // namespace kiln::resources
