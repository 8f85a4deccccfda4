#include <algorithm>

#include "resources/bgp/bgp.h"
#include "resources/central/central.h"
#include "resources/central/client_reset.h"
#include "resources/central/rbac.h"
#include "resources/central/upgrade.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/daemon_status.h"
#include "resources/host/apt.h"
#include "resources/host/authority.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/resources.h"
#include "resources/steps.h"

// Kind `northd/<node>`: ovn-northd, one on each central; one of them is active, the others stand by.

namespace kiln::resources {
namespace {

Daemon northd_daemon(const Context& context, const NodeSpec& node) {
  const std::string& nb = context.endpoints(Database::northbound);
  const std::string sb = unrestricted_endpoints(context);
  Daemon daemon;
  daemon.unit = kNorthdUnit;
  daemon.environment_path = northd_environment_path();
  daemon.cluster = context.desired.cluster.name;
  daemon.resource = northd_id(node.name).text();
  daemon.drained = node.drained();
  // The package's own command stops the database servers too, and with them a member of each RAFT cluster.
  daemon.stop_command = "/usr/share/ovn/scripts/ovn-ctl stop_northd --no-monitor --ovn-manage-ovsdb=no";
  daemon.options = {"--ovn-northd-nb-db=" + nb, "--ovn-northd-sb-db=" + sb};
  daemon.arguments = {"--ovnnb-db=" + nb, "--ovnsb-db=" + sb};
  daemon.add_tls("--ovn-northd-ssl-", kNorthdName, kTrustPath);
  // ovn-ctl(8) hands on no number of threads that is one.
  daemon.watched = {"--n-threads="};
  if (const int threads = context.desired.central.northd_threads; threads > 1) {
    daemon.options.push_back("--ovn-northd-n-threads=" + std::to_string(threads));
    daemon.arguments.insert("--n-threads=" + std::to_string(threads));
  }
  return daemon;
}

/// ovn-central.service, which is started with ovn-northd, starts the node's servers too (Requires=), whatever
/// file there is: unless they run, it waits for what becomes of them.
Need need_of_own(const Context& context, const NodeSpec& node, Database database) {
  const bool runs = is_active(context.facts, node.name, std::string(server_unit(database))) &&
                    context.memberships.at(database).addresses.contains(node.name);
  return {database_id(node.name, database),
          "the database must be set up first, because ovn-central.service starts its server", runs};
}

constexpr const char* kProgram = "program";
constexpr const char* kHeld = "held";

/// What becomes of ovn-northd on the way to another release.
enum class Turn {
  none,
  hold,    ///< one of the packages runs, or would, and cannot write yet
  change,  ///< the program of the packages takes the place of the one that runs, once it can write
};

Turn turn_of(const Upgrade& upgrade, const Report& report) {
  if (!report.silent.empty() || !report.central) return Turn::none;
  const bool is_still = report.is_northd_masked && report.northd != Program::installed;
  if (is_northd_held(report, upgrade.next) && !is_still) return Turn::hold;
  const auto is_one_of = [&](const auto& nodes) {
    return std::ranges::find(nodes, report.node) != nodes.end();
  };
  const bool is_other = is_one_of(upgrade.other) || is_one_of(upgrade.order);
  const bool waits = is_northd_held(report, upgrade.served) || (report.packages.empty() && upgrade.goes_on());
  return is_other || waits || report.northd == Program::older ? Turn::change : Turn::none;
}

class Northd : public Resource {
 public:
  Northd(const Context& context, const NodeSpec& node)
      : Resource(northd_id(node.name), node.name, node.places.at(node.drained() ? "state" : "services")),
        daemon_(northd_daemon(context, node)) {
    if (!daemon_.drained) follow(context);
    for (const NodeSpec* central : context.nodes_with("central")) {
      // An instance that is drained later in the same run may take over first.
      if (!central->drained() ||
          (central->name != host() && resources::is_active(context.facts, central->name, kNorthdUnit)))
        others_.push_back(central->name);
      if (central->drained()) continue;
      if (daemon_.drained)
        needs_.push_back({northd_id(central->name), "another ovn-northd must be ready to take over"});
    }
    // Joining first: the endpoint list that northd is given must not name a server that is not there.
    for (const Database database : {Database::northbound, Database::southbound}) {
      for (Need& need : context.needs_of_members(database, "the endpoint list names every database member"))
        if (need.resource != database_id(node.name, database)) needs_.push_back(std::move(need));
      needs_.push_back(need_of_own(context, node, database));
    }
    // Its port is there once their servers have been started anew.
    if (uses_rbac(context) && !uses_unrestricted(context.facts, node.name))
      for (const NodeSpec* central : context.nodes_with("central"))
        needs_.push_back({database_id(central->name, Database::southbound),
                          "ovn-northd needs the unrestricted port of the southbound database"});
    // Of a leader that leaves it knows nothing any more once it has its new arguments.
    for (const auto& [database, members] : context.memberships)
      if (!members.leader.empty() && !context.placement.has(members.leader, "central"))
        needs_.push_back({.resource = database_id(members.leader, database),
                          .reason = "ovn-northd must find the leader among the remaining members",
                          .order_only = true,
                          .step = "run",
                          .until = kHandOver,
                          .mutual = true});
    needs_.push_back({listener_id(Database::northbound), "the database must accept TLS connections first"});
    needs_.push_back({listener_id(Database::southbound), "the database must accept TLS connections first"});
    needs_.push_back(
        {certificate_id(node.name, kNorthdName), "the database connection needs a client certificate"});
    for (Need& need : needs_of_client(node.name, kNorthdName, "run")) needs_.push_back(std::move(need));
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes = daemon_.probes(host());
    probes.push_back({host(), UnitLook{kCentralUnit}});
    // What it may do on the way to another release hangs on these.
    for (Probe& probe : probes_of_report(host())) probes.push_back(std::move(probe));
    for (const Database database : kClustered) probes.push_back({host(), DatabaseLook{database}});
    return probes;
  }
  std::optional<State> wanted() const override {
    State state;
    daemon_.add_wanted(state);
    add_unit_wanted(state, kCentralUnit);
    if (turn_ == Turn::hold) state = {{kProgram, std::string(kHeld)}};
    if (turn_ == Turn::change) state[kProgram] = "OVN " + release_;
    return state;
  }

  Observation observe(const Facts& facts) const override {
    State state;
    if (auto why = daemon_.add_observed(facts, host(), state)) return Unknown{*why};
    if (auto why = facts.unknown(host(), UnitLook{kCentralUnit})) return Unknown{*why};
    add_unit_seen(facts, host(), kCentralUnit, state);
    if (daemon_.untouched(state)) return Absent{};
    const Report report = report_of(host(), true, facts);
    // While its packages change nobody knows whether the next one that starts can write.
    if (!report.silent.empty() && !daemon_.drained) return Unknown{report.silent};
    if (turn_ == Turn::hold) state.clear();
    if (turn_ != Turn::none) state[kProgram] = seen_program(report);
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    std::vector<Step> steps;
    if (turn_ == Turn::hold) return only(hold_step(change, facts));
    Step configure = make_step(change, "configure", "configure " + daemon_.unit);
    configure.actions = daemon_.configure(change);
    add_step(steps, std::move(configure));
    Step run = make_step(change, daemon_.drained ? "drain" : "run",
                         daemon_.drained ? "stop and mask ovn-northd" : "start ovn-northd");
    run.actions = daemon_.run(change);
    if (turn_ == Turn::change) {
      run.title = "restart ovn-northd with OVN " + release_;
      run.actions = {UnitAction{kNorthdUnit, UnitVerb::unmask}, UnitAction{kNorthdUnit, UnitVerb::restart}};
    }
    if (!run.actions.empty() && daemon_.drained)
      run.gates.push_back({host(), NorthdActive{others_}, kAgreement});
    else if (!run.actions.empty())
      run.gates.push_back({host(), NorthdRunning{}, kAgreement});
    if (change.touches(at_boot(kCentralUnit)))
      run.actions.push_back(UnitAction{kCentralUnit, UnitVerb::enable});
    if (change.touches(kCentralUnit)) run.actions.push_back(UnitAction{kCentralUnit, UnitVerb::start});
    run.risk = Risk::control_plane;
    run.pool = "northd";  // one at a time, so that one is always active
    add_step(steps, std::move(run));
    return steps;
  }

 private:
  /// Its program is that of the packages as soon as that can write to both databases.
  void follow(const Context& context) {
    const Upgrade& upgrade = upgrade_in(context);
    const Report& report = upgrade.of(host());
    turn_ = turn_of(upgrade, report);
    if (turn_ == Turn::none) return;
    release_ = upgrade.release.empty() ? report.version() : upgrade.release;
    if (turn_ == Turn::hold) return;
    const PackagesSpec& packages = context.desired.packages;
    if (const auto updates = updates_of(context.facts, host(), ovn_upgrade_look(packages), packages);
        !updates.empty())
      release_ = updates.begin()->second;
    if (!upgrade.goes_back(report))
      for (const auto& [database, served] : upgrade.served)
        needs_.push_back(
            {schema_id(database), "the new ovn-northd cannot write to a database with the old schema"});
    needs_.push_back({packages_id(host()), "the packages provide the new ovn-northd"});
    if (!is_active(context.facts, host())) return;
    for (const NodeSpec* other : context.nodes_with("central"))
      // Two can both report active after a partition, and one in maintenance waits for this one.
      if (!is_active(context.facts, other->name) && !other->drained())
        needs_.push_back({northd_id(other->name), "standby instances are restarted first", true});
  }

  static bool is_active(const Facts& facts, const HostName& node) {
    const auto* seen = facts.seen<TextSeen>(node, northd_status_look());
    return seen && northd_status(*seen) == "active";
  }

  static std::string seen_program(const Report& report) {
    if (report.northd == Program::installed) return "OVN " + report.version();
    return report.is_northd_masked ? kHeld : "of the release before";
  }

  /// One that runs already writes nothing, and may keep from writing who could.
  Step hold_step(const Change& change, const Facts& facts) const {
    Step step = make_step(change, "hold", "mask ovn-northd until the databases are converted");
    if (report_of(host(), true, facts).northd == Program::installed)
      step.actions.push_back(UnitAction{kNorthdUnit, UnitVerb::stop});
    step.actions.push_back(UnitAction{kNorthdUnit, UnitVerb::mask});
    step.risk = Risk::control_plane;
    step.pool = "northd";
    return step;
  }

  Daemon daemon_;
  Turn turn_ = Turn::none;
  std::string release_;           ///< that its program is to be of
  std::vector<HostName> others_;  ///< the centrals whose ovn-northd can take over
};

/// On a node that the file no longer makes a central. Its environment file goes last: it marks what is to be
/// done.
class UnwantedNorthd : public Resource {
 public:
  UnwantedNorthd(const Context& context, const NodeSpec& node)
      : Resource(northd_id(node.name), node.name, place_of_services(node)),
        drop_in_(northd_daemon(context, node).drop_in()) {
    for (const NodeSpec* central : context.nodes_with("central"))
      needs_.push_back({northd_id(central->name), "another ovn-northd must be ready to take over"});
    if (needs_.empty() && !context.desired.safety.allow_last_central_removal) why_not_ = kLastCentral;
  }
  std::vector<Probe> probes() const override { return marks_of_northd(host()); }
  std::optional<State> wanted() const override { return std::nullopt; }
  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    State state;
    if (const auto* seen = facts.seen<UnitSeen>(host(), UnitLook{kNorthdUnit}))
      state[kNorthdUnit] = seen->active_state;
    if (const auto* unit = facts.seen<UnitSeen>(host(), UnitLook{kCentralUnit}))
      state[at_boot(kCentralUnit)] = unit->file_state;
    return state;
  }
  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (!why_not_.empty()) return hindered(Reason::last_central, host() + ": " + why_not_);
    Step step = make_step(change, "stop", "stop and disable ovn-northd");
    // Not ovn-central.service itself: that would stop the database servers, which have yet to leave.
    step.actions = {UnitAction{kCentralUnit, UnitVerb::disable}, UnitAction{kNorthdUnit, UnitVerb::stop}};
    if (is_masked(facts.seen<UnitSeen>(host(), UnitLook{kNorthdUnit})))  // it was in maintenance
      step.actions.push_back(UnitAction{kNorthdUnit, UnitVerb::unmask});
    append(step.actions,
           {RemoveFile{drop_in_path(kNorthdUnit)}, DaemonReload{}, RemoveFile{northd_environment_path()}});
    // Without the drop-in the package's own command would stop the servers too.
    if (!is_loaded(facts))
      step.actions.insert(step.actions.begin(),
                          {WriteFile{drop_in_path(kNorthdUnit), drop_in_, 0644}, DaemonReload{}});
    step.risk = Risk::control_plane;
    step.pool = "northd";
    return only(std::move(step));
  }

 private:
  bool is_loaded(const Facts& facts) const {
    const auto* file = facts.seen<FileSeen>(host(), FileLook{drop_in_path(kNorthdUnit)});
    const auto* unit = facts.seen<UnitSeen>(host(), UnitLook{kNorthdUnit});
    return file && file->content == drop_in_ && (!unit || !unit->needs_reload);
  }

  std::string drop_in_;
  std::string why_not_;
};

}  // namespace

std::vector<Probe> marks_of_northd(const HostName& host) {
  return {{host, UnitLook{kNorthdUnit}},
          {host, UnitLook{kCentralUnit}},
          {host, FileLook{northd_environment_path()}},
          {host, FileLook{drop_in_path(kNorthdUnit)}}};
}

void make_northd(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
    if (context.placement.has(node->name, "central"))
      resources.push_back(std::make_unique<Northd>(context, *node));
    else if (!context.desired.has_external_databases() &&
             context.facts.seen<FileSeen>(node->name, FileLook{northd_environment_path()}))
      resources.push_back(std::make_unique<UnwantedNorthd>(context, *node));
  }
}

}  // namespace kiln::resources
