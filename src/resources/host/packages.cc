#include <algorithm>

#include "base/option_flag.h"
#include "base/text.h"
#include "base/version.h"
#include "model/step_role.h"
#include "resources/bgp/bgp.h"
#include "resources/central/central.h"
#include "resources/central/upgrade.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/host/apt.h"
#include "resources/kinds.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/paths.h"
#include "resources/services.h"
#include "resources/steps.h"

// Kind `packages/<node>`: OVN's packages, and the few tools that kiln needs on a host.

namespace kiln::resources {
namespace {

bool matches_northd_version(const Context& context, const NodeSpec& node) {
  const auto wanted = node.controller_options.find(kMatchNorthdVersion);
  return (wanted != node.controller_options.end() && turns_on(wanted->second)) ||
         turns_on(switch_external_id(context.facts, node.name, kMatchNorthdVersion).value_or(""));
}

class Packages : public Resource {
 public:
  Packages(const Context& context, const NodeSpec& node)
      : Resource(packages_id(node.name), node.name, node.places.self),
        spec_(context.desired.packages),
        packages_(packages_for(context, node)) {
    follow(context, node);
    if (!context.placement.has(node.name, "central")) return;
    for (const Database database : {Database::northbound, Database::southbound})
      conditions_[condition_path(std::string(server_unit(database)))] =
          file_header(context.desired.cluster.name, id().text()) +
          "[Unit]\nConditionPathExists=" + std::string(file_path(database)) + '\n';
  }

  std::vector<Need> needs() const override {
    std::vector<Need> needs = {{mark_id(host()), "a host is marked as managed before any other change"}};
    if (!spec_.brought.empty())
      needs.push_back({package_files_id(host()), "apt installs from the copied package files"});
    for (const HostName& earlier : after_)
      needs.push_back(
          {packages_id(earlier), "nodes are upgraded in turn so that the others keep running", true});
    return needs;
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes = probes_of_report(host());
    for (const std::string& package : packages_) probes.push_back({host(), PackageLook{package}});
    if (!spec_.ovn.empty() && spec_.source != "none") probes.push_back({host(), ovn_upgrade_look(spec_)});
    for (const std::string& unit : held_units()) probes.push_back({host(), UnitLook{unit}});
    for (const auto& [path, content] : conditions_) probes.push_back({host(), FileLook{path}});
    return probes;
  }

  std::optional<State> wanted() const override {
    State state;
    for (const std::string& package : packages_) state[package_path(package)] = wanted_version(package);
    state["units held by an installation"] = std::set<std::string>{};
    for (const auto& [path, content] : conditions_) add_file_wanted(state, path);
    return state;
  }

  Observation observe(const Facts& facts) const override {
    State state;
    for (const Probe& probe : probes())
      if (auto why = facts.unknown(host(), probe.look);
          why && !std::holds_alternative<UpgradeLook>(probe.look))
        return Unknown{*why};
    bool any = false;
    for (const std::string& package : packages_)
      if (const auto* seen = facts.seen<PackageSeen>(host(), PackageLook{package})) {
        any = true;
        state[package_path(package)] = seen_version(package, seen->version);
      }
    std::set<std::string> held;
    for (const std::string& unit : held_units())
      if (const auto* seen = facts.seen<UnitSeen>(host(), UnitLook{unit});
          seen && seen->file_state == "masked-runtime")
        held.insert(unit);
    state["units held by an installation"] = held;
    for (const auto& [path, content] : conditions_) add_file_seen(facts, host(), path, content, state);
    if (!any) return Absent{};
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    std::vector<std::string> missing;
    bool upgrades = false;
    for (const std::string& package : packages_) {
      if (!change.touches(package_path(package))) continue;
      const auto* seen = facts.seen<PackageSeen>(host(), PackageLook{package});
      if (spec_.source == "none")
        return fail(
            ErrorCode::failed,
            (seen ? host() + " has " + package + ' ' + seen->version : host() + " lacks " + package) +
                ", and `[packages] source` is none: install the required package on that node yourself");
      upgrades = upgrades || seen;
      missing.push_back(as_updated(package, updates_, spec_));
    }
    if (upgrades) return upgrade(change, facts, std::move(missing));
    Step step = make_step(change, "install",
                          missing.empty() ? "stop the packaged units from creating a database"
                                          : "install packages without starting their daemons");
    step.risk = Risk::none;
    step.deadline = Duration{600000};
    for (const auto& [path, content] : conditions_)
      if (change.touches(path)) step.actions.push_back(WriteFile{path, content, 0644});
    if (!missing.empty()) {
      step.guards.push_back({host(), PackagesFree{}, kOthersAtWork});
      if (comes_between_ && change.touches(package_path("ovn-central")))
        step.actions.push_back(UnitAction{kNorthdUnit, UnitVerb::mask});
      // Debian's packages start their daemons, so the units have runtime masks while apt runs. Unlike
      // policy-rc.d, these affect no other service and disappear at the next boot.
      step.actions.push_back(InstallPackages{missing, held_units()});
    } else {
      if (!step.actions.empty()) step.actions.push_back(DaemonReload{});
      for (const std::string& unit : held_units())
        if (const auto* seen = facts.seen<UnitSeen>(host(), UnitLook{unit});
            seen && seen->file_state == "masked-runtime")
          step.actions.push_back(UnitAction{unit, UnitVerb::unmask});
    }
    return only(std::move(step));
  }

 private:
  /// What the way to another release asks of this node.
  void follow(const Context& context, const NodeSpec& node) {
    const Upgrade& upgrade = upgrade_in(context);
    const Report& report = upgrade.of(node.name);
    const bool is_central = upgrade.has_databases && context.placement.has(node.name, "central");
    comes_between_ = is_central && upgrade.goes_on();
    if (context.options.convert_without.contains(node.name))
      why_not_.emplace(Reason::left_out, "--convert-without skips this node");
    if (std::ranges::find(upgrade.order, node.name) == upgrade.order.end()) return;
    after_ = upgrade.before(node.name);
    batch_ = upgrade.batch;
    if (std::ranges::find(packages_, "ovn-common") == packages_.end()) packages_.emplace_back("ovn-common");
    from_ = report.version();
    updates_ = updates_of(context.facts, node.name, ovn_upgrade_look(spec_), spec_);
    // Within a release the databases keep their schemas.
    holds_northd_ = is_central && !report.is_at(spec_.ovn);
    // One that does not run yet is started with its options (ovs/chassis.cc).
    has_controller_ = report.controller != Program::none;
    if (const auto why = upgrade.put_off.find(node.name); why != upgrade.put_off.end())
      why_not_ = why->second;
    if (has_controller_ && !why_not_ && matches_northd_version(context, node) &&
        leaves_northd_behind(context))
      why_not_.emplace(Reason::gate_closed,
                       std::string(kMatchNorthdVersion) + " is true on " + node.name +
                           ", so the new ovn-controller would bind no port until ovn-northd is upgraded too: "
                           "first apply \"false\" for it in `controller-options`");
    if (holds_northd_) guard_ = {spec_.ovn, upgrade.centrals(), upgrade.others()};
  }

  /// True if the new version differs from that of an ovn-northd which may run on another node.
  bool leaves_northd_behind(const Context& context) const {
    const std::string target =
        updates_.empty() ? spec_.ovn : upstream_version(updates_.begin()->second) + '-';
    return context.placement.centrals != std::vector{host()} &&
           !live_model(context).global_option("northd_internal_version").starts_with(target);
  }

  /// The units are masked while their packages change, so that all daemons go on as they are, but for
  /// ovn-controller: Debian's preinst stops it, in a way that leaves its flows. An ovn-northd of the new
  /// release could not write to databases of the old one, after a reboot either.
  Steps upgrade(const Change& change, const Facts& facts, std::vector<std::string> packages) const {
    if (why_not_) return std::unexpected(*why_not_);
    Step step = make_step(
        change, step_name(StepRole::upgrade),
        updates_.empty() ? title_of_upgrade(from_, spec_.ovn) : "update OVN to " + updates_.begin()->second);
    KILN_TRY_ASSIGN(const std::vector<std::string> others,
                    changed_besides(facts, host(), ovn_upgrade_look(spec_), "OVN " + spec_.ovn, spec_));
    tell_of_others(step, others);
    for (const auto& [path, content] : conditions_)
      if (change.touches(path)) step.actions.push_back(WriteFile{path, content, 0644});
    step.guards.push_back({host(), PackagesFree{}, kOthersAtWork});
    if (holds_northd_) {
      step.guards.push_back({host(), guard_});
      step.actions.push_back(UnitAction{kNorthdUnit, UnitVerb::mask});
    }
    step.actions.push_back(InstallPackages{std::move(packages), held_units()});
    if (has_controller_) {
      step.actions.push_back(UnitAction{kControllerUnit, UnitVerb::start});
      step.gates.push_back({host(), ControllerConnected{}, kAgreement});
    }
    step.pool = kRolloutPool;
    step.pool_limits = batch_;
    step.risk = Risk::control_plane;
    step.deadline = Duration{600000};
    return only(std::move(step));
  }

  static std::vector<std::string> packages_for(const Context& context, const NodeSpec& node) {
    std::vector<std::string> packages = {"iproute2", "openssl"};
    bool is_filtered = false;
    for (const ServiceKind* service : services_on(context.desired, context.placement, node.name)) {
      packages.insert(packages.end(), service->packages.begin(), service->packages.end());
      is_filtered = is_filtered || service->has_tunnels || !service->ports().empty();
    }
    if (node.client) packages.push_back("ovn-common");
    // Of one release with openvswitch-switch, which apt-get does not see to by itself.
    if (!context.desired.packages.ovs.empty() && packages.size() > 2)
      packages.push_back("openvswitch-common");
    if (is_filtered && context.desired.firewall.manage == "nftables") packages.push_back("nftables");
    const auto here = [&](const auto& named) { return named.second.node == node.name; };
    const bool has_guests =
        !node.podman.networks.empty() || std::ranges::any_of(context.desired.workloads, here);
    // Guests on the userspace datapath need their checksum offload switched off.
    if (node.bgp.is_on() || (node.integration_datapath() == "netdev" && has_guests))
      packages.push_back("ethtool");
    if (node.bgp.is_on() && node.bgp.daemon != "none") packages.push_back(bgp_package(node, context.facts));
    std::ranges::sort(packages);
    packages.erase(std::ranges::unique(packages).begin(), packages.end());
    return packages;
  }

  bool pinned(const std::string& package) const { return !spec_.ovn.empty() && is_of_ovn(package); }
  std::string wanted_version(const std::string& package) const {
    const auto update = updates_.find(package);
    if (update != updates_.end()) return update->second;
    return pinned(package) ? spec_.ovn : "installed";
  }
  std::string seen_version(const std::string& package, const std::string& version) const {
    if (updates_.contains(package)) return version;
    if (!pinned(package)) return "installed";
    const std::string upstream = upstream_version(version);
    // "25.03" is wanted and 25.03.x is seen: the release is the same.
    return is_of_release(upstream, spec_.ovn) ? spec_.ovn : upstream;
  }

  PackagesSpec spec_;
  std::vector<std::string> packages_;
  std::vector<HostName> after_;  ///< whose packages come first
  PoolLimits batch_;
  std::string from_;
  std::map<std::string, std::string> updates_;  ///< versions of the same release, by package
  bool holds_northd_ = false;   ///< its ovn-northd could not write until the databases are converted
  bool comes_between_ = false;  ///< the databases are on their way while it becomes a central
  bool has_controller_ = false;
  std::optional<Hindrance> why_not_;
  MayUpgrade guard_;
  /// Drop-ins by path, there before the packages are: the units of the database servers are enabled by their
  /// package, and would make a standalone database at the next boot. They only run one that is there.
  std::map<std::string, std::string> conditions_;
};

/// On a node that leaves: the packages stay, as others may use them; their daemons are stopped and disabled
/// by now, and what kept them from making a database goes.
class UnwantedConditions : public Resource {
 public:
  explicit UnwantedConditions(const NodeSpec& node)
      : Resource(packages_id(node.name), node.name, place_of_services(node)) {}
  std::vector<Probe> probes() const override { return marks_of_packages(host()); }
  std::optional<State> wanted() const override { return std::nullopt; }
  std::vector<Need> needs() const override {
    const std::string reason = "the databases are removed before the drop-ins of their units";
    return {{northd_id(host()), reason},
            {database_id(host(), Database::northbound), reason},
            {database_id(host(), Database::southbound), reason}};
  }
  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    State state = remains(facts, host());
    return state.empty() ? Observation(Absent{}) : Observation(std::move(state));
  }
  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    Step step = make_step(change, "release", "remove kiln's drop-ins from the database units");
    for (const auto& [left, how] : remains(facts, host()))
      if (attribute_kind(left) == AttributeKind::file) step.actions.push_back(RemoveFile{left});
    step.actions.push_back(DaemonReload{});
    return only(std::move(step));
  }

  /// The files, and units that systemd has not read again since they went.
  static State remains(const Facts& facts, const HostName& host) {
    State state;
    for (const Probe& probe : marks_of_packages(host)) {
      if (const auto* file = std::get_if<FileLook>(&probe.look); file && facts.seen<FileSeen>(host, *file))
        state[file->path] = std::string("current");
      const auto* unit = std::get_if<UnitLook>(&probe.look);
      const auto* seen = unit ? facts.seen<UnitSeen>(host, *unit) : nullptr;
      if (seen && seen->needs_reload) state[unit->unit] = std::string("changed on disk");
    }
    return state;
  }
};

}  // namespace

std::vector<Probe> marks_of_packages(const HostName& host) {
  std::vector<Probe> probes;
  for (const Database database : {Database::northbound, Database::southbound}) {
    const std::string unit(server_unit(database));
    probes.push_back({host, FileLook{condition_path(unit)}});
    probes.push_back({host, UnitLook{unit}});
  }
  return probes;
}

void make_packages(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
    if (node->stays()) {
      resources.push_back(std::make_unique<Packages>(context, *node));
      continue;
    }
    if (!UnwantedConditions::remains(context.facts, node->name).empty())
      resources.push_back(std::make_unique<UnwantedConditions>(*node));
  }
}

}  // namespace kiln::resources
