#include "resources/central/client_reset.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "catalog/catalog.h"
#include "model/certified.h"
#include "resources/central/central.h"
#include "resources/central/trace.h"
#include "resources/context.h"
#include "resources/daemon_status.h"
#include "resources/nb/global_options.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "resources/relay/relay.h"
#include "resources/steps.h"

namespace kiln::resources {
namespace {

constexpr const char* kPauseStep = "pause";
constexpr const char* kResumeStep = "resume";

/// A restart of the host ends the pause too.
FileLook pause_mark(const std::string& daemon) {
  return {"/run/kiln-paused-" + daemon, false};
}

/// The daemon that turns the contents of a database into flows, or into the contents of the next.
const DaemonKind& consumer_of(Database database) {
  return *find_daemon(database == Database::northbound ? kNorthdName : kControllerName);
}
Database source_of(const std::string& daemon) {
  return daemon == kNorthdName ? Database::northbound : Database::southbound;
}

bool is_new_database(const Facts& facts, Database database) {
  return !facts.unknown(kCluster, northd_trace_look(database)) && !has_northd_written(facts, database);
}

bool has_no_listener(const Facts& facts, Database database) {
  const auto* listeners = facts.seen<RowsSeen>(kCluster, connections_look(database));
  return listeners == nullptr || listeners->rows().empty();
}

/// Tells a new northbound database from one whose options were cleared.
bool is_closed_to_northd(const Context& context) {
  return has_no_listener(context.facts, Database::northbound) ||
         std::ranges::any_of(context.placement.centrals, [&](const HostName& node) {
           return is_paused_by_kiln(context.facts, node, kNorthdName) ||
                  context.facts.seen(node, StaleClientLook{kNorthdName, Database::northbound}) != nullptr;
         });
}

std::string chassis_with_guests(const Context& context) {
  const std::map<std::string, HostName> bound = bound_interfaces(context);
  return bound.empty() ? "" : "ovn-controller on " + bound.begin()->second + " has bound ports";
}

/// Kind `contents/<nb|sb>`: stands between a database that replaces a lost one and the daemons that must not
/// see it empty.
class DatabaseContents : public Resource {
 public:
  DatabaseContents(const Context& context, Database database)
      : Resource(contents_id(database), kCluster, {}), database_(database) {
    needs_.push_back({listener_id(database), "the database must exist first"});
    if (database == Database::northbound) {
      why_not_ = why_not_made_anew(context, database);
      const char* const reason = "ovn-northd deletes the flows of all rows that it does not find";
      needs_.push_back({{kGlobalOptionsKind, context.desired.cluster.name}, reason, true});
      for (const RowKind* kind : catalog::row_kinds())
        for (const auto& [key, row] : context.desired.rows_of(*kind))
          needs_.push_back({row_id(row), reason, true});
      return;
    }
    for (const HostName& node : context.placement.centrals)
      for (ResourceId id : {northd_id(node), client_reset_id(node, kNorthdName)})
        needs_.push_back({std::move(id), "ovn-northd fills the southbound database"});
  }

  std::vector<Probe> probes() const override { return {{kCluster, northd_trace_look(database_)}}; }
  std::optional<State> wanted() const override { return State{{"rows", std::string("complete")}}; }
  Observation observe(const Facts& /*facts*/) const override { return State{{"rows", std::string("lost")}}; }
  Steps steps(const Change& change, const Facts& /*facts*/, Random& /*random*/) const override {
    if (!why_not_.empty()) return hindered(Reason::seems_lost, why_not_);
    Step step =
        make_step(change, "fill", "wait until " + std::string(schema_name(database_)) + " has its rows");
    constexpr Duration kLargeRecompute{600000};
    if (database_ == Database::southbound)
      step.gates.push_back({kCluster, NorthdWrote{database_}, kLargeRecompute});
    return only(std::move(step));
  }

 private:
  Database database_;
  std::string why_not_;
};

/// Kind `client-reset/<node>/<daemon>`.
class ClientReset : public Resource {
 public:
  ClientReset(const Context& context, const HostName& node, const DaemonKind& daemon)
      : Resource(client_reset_id(node, daemon.name), node, context.node(node).places.self),
        daemon_(&daemon),
        pauses_(is_paused_by_kiln(context.facts, node, daemon.name) ||
                !trace_of_use(context, source_of(daemon.name)).empty()) {
    for (const Database database : daemon.client_of) {
      if (needs_reset(context, database) ||
          context.facts.seen(node, StaleClientLook{daemon.name, database}) != nullptr)
        stale_.push_back(database);
      gates_.push_back({node, ClientAccepts{daemon.name, database}, kAgreement});
      needs_.push_back({.resource = listener_id(database),
                        .reason = "the database must exist first",
                        .step = kResumeStep});
    }
    for (const NodeSpec* relay :
         daemon.name == kControllerName ? relay_nodes(context) : std::vector<const NodeSpec*>())
      needs_.push_back({.resource = relay_id(relay->name),
                        .reason = "a relay must serve the new database first",
                        .order_only = !is_active(context.facts, relay->name, kRelayUnit),
                        .step = kResumeStep});
    needs_.push_back({.resource = contents_id(source_of(daemon.name)),
                      .reason = daemon.name + " must not see an empty database",
                      .step = kResumeStep});
  }

  bool is_needed() const { return pauses_ || !stale_.empty(); }

  std::vector<Probe> probes() const override { return marks_of_client_resets(host()); }
  std::optional<State> wanted() const override { return State{{"database", std::string("accepted")}}; }
  Observation observe(const Facts& /*facts*/) const override {
    return State{{"database", std::string("new, and not yet accepted")}};
  }

  /// The resets come before the pause ends, so that all chassis move to the new tunnel keys with one action
  /// each.
  Steps steps(const Change& change, const Facts& /*facts*/, Random& /*random*/) const override {
    const std::string prefix = daemon_->name == kNorthdName ? "" : "debug/";
    const std::string mark = pause_mark(daemon_->name).path;
    Step pause = make_step(change, kPauseStep, "pause " + daemon_->name + ", so that all flows stay");
    Step resume = make_step(change, kResumeStep, "let " + daemon_->name + " accept the new database");
    if (pauses_) {
      pause.actions = {WriteFile{mark, "1\n", 0644}, Appctl{daemon_->target, {prefix + "pause"}}};
      resume.actions = {Appctl{daemon_->target, {prefix + "resume"}}, RemoveFile{mark}};
    }
    for (const Database database : pauses_ ? daemon_->client_of : stale_)
      (pauses_ ? pause : resume).actions.push_back(reset_action(*daemon_, database));
    resume.gates = gates_;
    pause.risk = resume.risk = Risk::control_plane;
    std::vector<Step> steps;
    add_step(steps, std::move(pause));
    add_step(steps, std::move(resume));
    return steps;
  }

 private:
  const DaemonKind* daemon_;
  bool pauses_;
  std::vector<Database> stale_;
  std::vector<Gate> gates_;
};

}  // namespace

std::vector<const DaemonKind*> clients_to_reset(Database database) {
  std::vector<const DaemonKind*> clients;
  for (const DaemonKind& daemon : daemon_kinds())
    if (daemon.reset != ClusterReset::automatic && std::ranges::count(daemon.client_of, database) > 0)
      clients.push_back(&daemon);
  return clients;
}

Action reset_action(const DaemonKind& daemon, Database database) {
  if (daemon.reset == ClusterReset::restart) return UnitAction{daemon.unit, UnitVerb::restart};
  return Appctl{daemon.target, {std::string(short_name(database)) + "-cluster-state-reset"}};
}

RowsLook northd_trace_look(Database database) {
  return {database, global_table(database), {"connections", "options"}};
}

bool has_northd_written(const Facts& facts, Database database) {
  const auto* global = facts.seen<RowsSeen>(kCluster, northd_trace_look(database));
  return global != nullptr && std::ranges::any_of(global->rows(), [](const auto& row) {
           return column(row.second, "options").find("northd_internal_version") != nullptr;
         });
}

std::map<std::string, HostName> bound_interfaces(const Context& context) {
  std::map<std::string, HostName> bound;
  for (const auto& [name, node] : context.desired.nodes)
    if (const auto* interfaces = context.facts.seen<RowsSeen>(name, interfaces_look());
        interfaces != nullptr && !own_remote_of(context, name).empty())
      for (const auto& [uuid, row] : interfaces->rows())
        if (const ovsdb::Value& ids = column(row, "external_ids"); ids.at("ovn-installed") == "true")
          bound.emplace(ids.at("iface-id").value_or(""), name);
  return bound;
}

std::string trace_of_use(const Context& context, Database database) {
  const auto find = [&]() -> std::string {
    if (context.placement.centrals.empty() || !is_new_database(context.facts, database)) return "";
    if (database == Database::southbound) return chassis_with_guests(context);
    if (!is_closed_to_northd(context)) return "";
    return has_northd_written(context.facts, Database::southbound)
               ? "OVN_Southbound holds the flows that were made from it"
               : chassis_with_guests(context);
  };
  return *context.cached<std::string>(find, database == Database::northbound ? "nb in use" : "sb in use");
}

bool needs_reset(const Context& context, Database database) {
  const auto find = [&] {
    return context.options.scope.kinds.contains(kClientResetKind) ||
           !trace_of_use(context, database).empty() ||
           (is_new_database(context.facts, database) && has_no_listener(context.facts, database)) ||
           std::ranges::any_of(context.desired.nodes, [&](const auto& node) {
             const DaemonKind& daemon = consumer_of(database);
             return is_paused_by_kiln(context.facts, node.first, daemon.name) &&
                    is_active(context.facts, node.first, daemon.unit);
           });
  };
  return *context.cached<bool>(find, database == Database::northbound ? "nb reset" : "sb reset");
}

bool is_paused_by_kiln(const Facts& facts, const HostName& node, const std::string& daemon) {
  return facts.seen(node, pause_mark(daemon)) != nullptr;
}

std::vector<Need> needs_of_client(const HostName& node, const std::string& daemon, const std::string& step) {
  return {{.resource = contents_id(source_of(daemon)),
           .reason = daemon + " must not see an empty database",
           .step = step},
          {.resource = client_reset_id(node, daemon),
           .reason = "the running daemon is reset first",
           .order_only = true,
           .step = step}};
}

std::vector<Need> needs_of_pauses(const Context& context, Database database, const std::string& step) {
  std::vector<Need> needs;
  if (trace_of_use(context, database).empty()) return needs;
  for (const NodeSpec* node : context.nodes_with(consumer_of(database).service))
    needs.push_back({.resource = client_reset_id(node->name, consumer_of(database).name),
                     .reason = "all clients must change to the new database together",
                     .step = step,
                     .until = kPauseStep,
                     .mutual = true});
  return needs;
}

std::vector<Probe> marks_of_client_resets(const HostName& node) {
  std::vector<Probe> probes{{node, interfaces_look()},
                            {node, open_vswitch_look()},
                            {node, FileLook{controller_environment_path()}}};
  for (const Database source : kClustered) {
    const DaemonKind& daemon = consumer_of(source);
    probes.insert(probes.end(), {{node, UnitLook{daemon.unit}}, {node, pause_mark(daemon.name)}});
    for (const Database database : daemon.client_of)
      probes.push_back({node, StaleClientLook{daemon.name, database}});
  }
  return probes;
}

void make_contents(const Context& context, Resources& resources) {
  for (const Database database : kClustered)
    if (!trace_of_use(context, database).empty())
      resources.push_back(std::make_unique<DatabaseContents>(context, database));
}

void make_client_resets(const Context& context, Resources& resources) {
  if (context.placement.centrals.empty()) return;
  for (const Database source : kClustered) {
    const DaemonKind& daemon = consumer_of(source);
    for (const NodeSpec* node : context.nodes_with(daemon.service)) {
      const bool is_ours =
          source == Database::northbound
              ? context.facts.seen(node->name, FileLook{northd_environment_path()}) != nullptr
              : !own_remote_of(context, node->name).empty();
      if (!is_ours || !is_active(context.facts, node->name, daemon.unit)) continue;
      if (auto reset = std::make_unique<ClientReset>(context, node->name, daemon); reset->is_needed())
        resources.push_back(std::move(reset));
    }
  }
}

}  // namespace kiln::resources
