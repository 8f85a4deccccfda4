#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "base/time_span.h"
#include "base/version.h"
#include "model/step_role.h"
#include "resources/bgp/seen.h"
#include "resources/central/central.h"
#include "resources/central/upgrade.h"
#include "resources/context.h"
#include "resources/daemon_status.h"
#include "resources/host/apt.h"
#include "resources/kinds.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/relay/relay.h"
#include "resources/steps.h"

// Kind `openvswitch-package/<node>`: Open vSwitch at the release that the file names. It follows OVN, by
// itself: where apt changes both at once, a node loses packets until it has done so.

namespace kiln::resources {
namespace {

constexpr const char* kSwitchPackages[] = {"openvswitch-common", "openvswitch-switch"};
const std::string kSwitchPackage = package_path(kSwitchPackages[0]);
constexpr const char* kOlderUnits = "units that run what was installed before";

/// Its daemons on a node that run a program from before an upgrade.
std::set<std::string> older_units(const Facts& facts, const HostName& host) {
  const auto* release = facts.seen<ReleaseSeen>(host, ReleaseLook{});
  return release ? release->older : std::set<std::string>{};
}

/// The newer version of its release that it gets, or "".
std::string update_of(const Context& context, const HostName& node) {
  const PackagesSpec& spec = context.desired.packages;
  const auto updates = updates_of(context.facts, node, openvswitch_upgrade_look(spec), spec);
  return updates.empty() ? "" : updates.begin()->second;
}

/// Why the node has to wait until the release has run on the canaries, or "".
std::string why_canaries_soak(const Context& context, const HostName& node) {
  const Upgrade& upgrade = upgrade_in(context);
  const std::string& release = context.desired.packages.ovs;
  const std::optional<Duration> soak = read_time_span(context.desired.rollout.soak);
  if (!soak || upgrade.canaries.contains(node) || is_of_release(upgrade.of(node).openvswitch, release))
    return "";
  for (const HostName& canary : upgrade.canaries) {
    if (!context.placement.has(canary, "chassis")) continue;
    const bool has_it =
        is_of_release(upgrade.of(canary).openvswitch, release) && older_units(context.facts, canary).empty();
    const Duration runs =
        has_it ? runs_for(context.facts, canary, kSwitchUnit).value_or(Duration{}) : Duration{};
    if (runs < *soak)
      return fmt::format(
          "Open vSwitch {} must run on {} first (`soak` in [rollout]): run `kiln apply` again in {}", release,
          canary, time_span_text(*soak - runs));
  }
  return "";
}

class OpenVswitchPackage : public Resource {
 public:
  /// `turns`: of all nodes that are to get the release.
  OpenVswitchPackage(const Context& context, const NodeSpec& node, const Upgrade& turns)
      : Resource(openvswitch_package_id(node.name), node.name, context.desired.packages.places.at("ovs")),
        spec_(context.desired.packages),
        update_(update_of(context, node.name)),
        is_left_behind_(context.options.convert_without.contains(node.name)),
        why_it_waits_(turns.why_no_place.empty() ? why_canaries_soak(context, node.name)
                                                 : turns.why_no_place),
        batch_(turns.batch) {
    if (!node.drained() && has_session(context.facts, node.name, node.bgp.daemon))
      bgp_daemon_ = node.bgp.daemon;
    if (runs_relay(context.desired, context.placement, node.name)) relay_ = relay_gate(context, node);
    // Where only some centrals have a later one, no database is converted before all do.
    const bool differ = !why_servers_differ(turns.reports).empty();
    needs_.push_back({packages_id(node.name), "the OVN packages are upgraded first", differ});
    for (const auto& [database, served] : turns.served)
      needs_.push_back({schema_id(database), "the databases are converted first", differ});
    for (const ResourceId& id :
         {openvswitch_id(node.name), northd_id(node.name), chassis_id(node.name), relay_id(node.name)})
      needs_.push_back({id, "the node's daemons must not change during the upgrade", true});
    for (const auto& [name, bridge] : node.bridges)
      if (!bridge.interfaces().empty() || !bridge.address.empty()) bound_units_.push_back(bridge_unit(name));
    for (const auto& [name, workload] : context.desired.workloads)
      if (workload.node == node.name)
        needs_.push_back({workload_id(name), "the node's ports must not change during the upgrade", true});
    for (const auto& [name, workload] : context.desired.workloads)
      if (workload.node == node.name && workload.is_internal()) bound_units_.push_back(workload_unit(name));
    for (const HostName& earlier : turns.before(node.name))
      needs_.push_back({openvswitch_package_id(earlier),
                        "nodes are upgraded in turn so that the others keep running", true});
    for (const auto& [database, members] : context.memberships) {
      const auto own = members.addresses.find(node.name);
      if (own == members.addresses.end()) continue;
      servers_[database] = quorum_kept(context, database, members, {own->second});
      if (why_not_.empty()) why_not_ = members.why_lost;
    }
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes = probes_of_report(host());
    probes.push_back({host(), UnitLook{kOpenVswitchUnit}});
    for (const char* package : kSwitchPackages) probes.push_back({host(), PackageLook{package}});
    if (spec_.source != "none") probes.push_back({host(), openvswitch_upgrade_look(spec_)});
    return probes;
  }

  std::optional<State> wanted() const override {
    return State{{kSwitchPackage, update_.empty() ? spec_.ovs : update_},
                 {kOlderUnits, std::set<std::string>{}}};
  }

  Observation observe(const Facts& facts) const override {
    for (const Probe& probe : probes())
      if (auto why = facts.unknown(host(), probe.look);
          why && !std::holds_alternative<UpgradeLook>(probe.look))
        return Unknown{*why};
    const std::string version = installed(facts);
    if (version.empty()) return Absent{};
    return State{{kSwitchPackage, version}, {kOlderUnits, older_units(facts, host())}};
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (is_left_behind_) return hindered(Reason::left_out, "--convert-without skips this node");
    if (!why_it_waits_.empty()) return hindered(Reason::gate_closed, why_it_waits_);
    if (!why_not_.empty()) return fail(ErrorCode::precondition, why_not_);
    std::vector<Step> steps;
    const bool is_other = change.touches(kSwitchPackage);
    if (is_other) {
      KILN_TRY_ASSIGN(Step step, upgrade_step(change, facts));
      steps.push_back(std::move(step));
    }
    const std::set<std::string> older = older_units(facts, host());
    const auto restarts = [&](const std::string& unit) { return is_other || older.contains(unit); };
    if (is_active(facts, host(), kOpenVswitchUnit) && (restarts(kSwitchUnit) || restarts(kSwitchServerUnit)))
      steps.push_back(reload_step(change));
    if (relay_ && restarts(kRelayUnit)) steps.push_back(relay_step(change));
    for (Step& step : steps) {
      step.pool = kRolloutPool;
      step.pool_limits = batch_;
    }
    for (const auto& [database, quorum] : servers_)
      if (restarts(std::string(server_unit(database))))
        steps.push_back(server_step(change, database, quorum));
    return steps;
  }

 private:
  /// What is wanted, or the version of a package that is not: an installation may have been cut between two.
  std::string installed(const Facts& facts) const {
    std::string found;
    for (const char* package : kSwitchPackages) {
      const auto* seen = facts.seen<PackageSeen>(host(), PackageLook{package});
      if (!seen) continue;
      const std::string version = update_.empty() ? upstream_version(seen->version) : seen->version;
      if (update_.empty() ? !is_of_release(version, spec_.ovs) : version != update_) return version;
      found = update_.empty() ? spec_.ovs : update_;
    }
    return found;
  }

  /// All its daemons go on as they are.
  Result<Step> upgrade_step(const Change& change, const Facts& facts) const {
    const std::string from = installed(facts);
    if (spec_.source == "none")
      return fail(
          ErrorCode::failed,
          host() + " has Open vSwitch " + from +
              ", and `[packages] source` is none: install the configured release on that node yourself");
    if (update_.empty() && version_numbers(spec_.ovs) < version_numbers(from))
      return fail(ErrorCode::precondition,
                  "Open vSwitch " + from + " cannot be downgraded to " + spec_.ovs +
                      ": an older ovsdb-server may be unable to read its database files");
    const UpgradeLook look = openvswitch_upgrade_look(spec_);
    KILN_TRY_ASSIGN(const std::vector<std::string> others,
                    changed_besides(facts, host(), look, "Open vSwitch " + spec_.ovs, spec_));
    Step step = make_step(change, step_name(StepRole::upgrade),
                          update_.empty() ? "upgrade Open vSwitch " + from + " to " + spec_.ovs
                                          : "update Open vSwitch to " + update_);
    tell_of_others(step, others);
    step.guards.push_back({host(), PackagesFree{}, kOthersAtWork});
    InstallPackages install{{}, held_units()};
    for (const char* package : kSwitchPackages)
      if (facts.seen<PackageSeen>(host(), PackageLook{package}))
        install.packages.push_back(as_updated(package, updates_of(facts, host(), look, spec_), spec_));
    step.actions.push_back(std::move(install));
    step.deadline = Duration{600000};
    return step;
  }

  /// The kernel's datapath forwards meanwhile; that in userspace is away for less than a second.
  Step reload_step(const Change& change) const {
    Step step = make_step(change, "reload", "restart into Open vSwitch " + spec_.ovs + ", keeping the flows");
    step.actions.push_back(UnitAction{kOpenVswitchUnit, UnitVerb::reload});
    // They are bound to ovs-vswitchd, and stop with the one of before.
    for (const std::string& unit : bound_units_) step.actions.push_back(UnitAction{unit, UnitVerb::start});
    step.gates.push_back({host(), DatabaseConnected{Database::open_vswitch}, Duration{30000}});
    step.gates.push_back({host(), UnitActive{kSwitchUnit}, Duration{30000}});
    if (!bgp_daemon_.empty()) step.gates.push_back({host(), BgpEstablished{bgp_daemon_}, Duration{45000}});
    step.risk = Risk::data_plane;
    return step;
  }

  Step relay_step(const Change& change) const {
    Step step = make_step(change, "relay", "restart the southbound relay with Open vSwitch " + spec_.ovs);
    step.actions.push_back(UnitAction{kRelayUnit, UnitVerb::restart});
    step.gates.push_back(*relay_);
    step.risk = Risk::control_plane;
    return step;
  }

  Step server_step(const Change& change, Database database, const QuorumKept& quorum) const {
    const std::string unit(server_unit(database));
    Step step = make_step(change, std::string(short_name(database)),
                          "restart " + std::string(schema_name(database)) +
                              " with the ovsdb-server of Open vSwitch " + spec_.ovs);
    step.guards.push_back(guard(quorum));
    // Who leads by then is not known yet: one that follows has nothing to hand over.
    if (quorum.members.size() > 1) step.actions.push_back(HandOver{database});
    step.actions.push_back(UnitAction{unit, UnitVerb::restart});
    step.gates.push_back({host(), DatabaseConnected{database}, Duration{60000}});
    step.risk = Risk::quorum;
    step.pool = raft_pool(database);
    return step;
  }

  PackagesSpec spec_;
  std::string update_;
  bool is_left_behind_;
  std::string why_it_waits_;
  PoolLimits batch_;
  std::string why_not_;
  std::map<Database, QuorumKept> servers_;  ///< of the node, and what must hold when one is restarted
  std::vector<std::string> bound_units_;    ///< those that stop with ovs-vswitchd
  std::string bgp_daemon_;                  ///< that has a session, or ""
  std::optional<Gate> relay_;               ///< set if the node runs a relay
};

}  // namespace

void make_openvswitch_packages(const Context& context, Resources& resources) {
  const PackagesSpec& packages = context.desired.packages;
  if (packages.ovs.empty()) return;
  Upgrade turns = upgrade_in(context);
  std::vector<const Report*> due;
  for (const Report& report : turns.reports)
    if (!report.openvswitch.empty() && context.options.scope.has(report.node) &&
        (!is_of_release(report.openvswitch, packages.ovs) || !update_of(context, report.node).empty() ||
         !older_units(context.facts, report.node).empty()))
      due.push_back(&report);
  // Followers first, so that the leaders change once.
  std::ranges::stable_partition(due, [&](const Report* report) {
    return std::ranges::none_of(context.memberships,
                                [&](const auto& of) { return of.second.leader == report->node; });
  });
  turns.put_in_order(std::move(due));
  // Where there is none yet, it comes with OVN's packages.
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (node->stays() && !context.facts.absent(node->name, PackageLook{"openvswitch-common"}))
      resources.push_back(std::make_unique<OpenVswitchPackage>(context, *node, turns));
}

}  // namespace kiln::resources
