#include "planner/recover.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "base/text.h"
#include "health/works.h"
#include "model/service.h"
#include "planner/draft.h"
#include "resources/central/client_reset.h"
#include "resources/context.h"
#include "resources/daemon_status.h"

namespace kiln::planner {
namespace {

/// It is seen if the daemon accepts commands.
AppctlLook status_look_of(const DaemonKind& daemon) {
  const AppctlLook of_northd = resources::northd_status_look();
  return daemon.target == of_northd.target ? of_northd : AppctlLook{daemon.target, "connection-status"};
}

std::string unit_of(Database database) {
  return std::string(server_unit(database));
}

std::vector<Look> looks_at_node(Database database) {
  std::vector<Look> looks{DatabaseFileLook{database}, DatabaseLogLook{database}, DatabaseLook{database},
                          RaftLook{database}, UnitLook{unit_of(database)}};
  for (const DaemonKind* client : resources::clients_to_reset(database))
    looks.push_back(client->reset == ClusterReset::command ? Look(status_look_of(*client))
                                                           : Look(UnitLook{client->unit}));
  return looks;
}

/// What one node holds of the database.
struct Holder {
  const NodeSpec* node = nullptr;
  DatabaseFileSeen file;
  DatabaseLogSeen log;
  bool connected = false;  ///< its server says that a majority is there
  bool answers = false;    ///< its server answers
  bool runs = false;
  const RaftSeen* raft = nullptr;  ///< what its server says, if one runs
};

/// How far a log goes, as RAFT compares logs in an election. One that its server refuses comes last.
/// The term is that of the file, which a stopped server has too. The term in `cluster/status` is of no use,
/// because a member without a majority keeps increasing it.
bool further(const Holder& left, const Holder& right) {
  const auto rank = [](const Holder& holder) {
    return std::tuple(holder.file.refused.empty(), holder.log.term, holder.log.index);
  };
  return rank(left) > rank(right);
}

class RecoveryPlanning {
 public:
  RecoveryPlanning(const Desired& desired, const Facts& facts, Database database,
                   const std::vector<std::string>& forgotten)
      : desired_(desired),
        facts_(facts),
        database_(database),
        name_(schema_name(database)),
        forgotten_(forgotten) {}

  Recovery run() {
    find_holders();
    if (recovery_.refusals.empty()) decide();
    if (!recovery_.refusals.empty()) recovery_.plan = {};
    finish_draft(recovery_.plan, desired_.cluster.name);
    return std::move(recovery_);
  }

 private:
  void refuse(std::string why) { recovery_.refusals.push_back(std::move(why)); }

  void find_holders() {
    for (const NodeSpec* node : desired_.nodes_in_file_order()) {
      const auto* file = facts_.seen<DatabaseFileSeen>(node->name, DatabaseFileLook{database_});
      if (!file || !file->clustered || file->cluster_id.empty()) continue;
      const auto* log = facts_.seen<DatabaseLogSeen>(node->name, DatabaseLogLook{database_});
      if (!log) {
        refuse(node->name + ": cannot read the log in its database file: " +
               facts_.unknown(node->name, DatabaseLogLook{database_}).value_or("there is no log"));
        continue;
      }
      const auto* server = facts_.seen<DatabaseSeen>(node->name, DatabaseLook{database_});
      const auto* unit = facts_.seen<UnitSeen>(node->name, UnitLook{unit_of(database_)});
      holders_.push_back(
          {.node = node,
           .file = *file,
           .log = *log,
           .connected = server && server->connected,
           .answers = server != nullptr,
           .runs = server || (unit && unit->active_state != "inactive" && unit->active_state != "failed"),
           .raft = facts_.seen<RaftSeen>(node->name, RaftLook{database_})});
    }
  }

  /// Files of clusters that a recovery has replaced are only to be put aside; of the others there is one.
  void decide() {
    std::set<std::string> replaced;
    for (const Holder& holder : holders_)
      replaced.insert(holder.log.replaced.begin(), holder.log.replaced.end());
    std::set<std::string> clusters;
    for (const Holder& holder : holders_) {
      if (replaced.contains(holder.file.cluster_id)) {
        if (holder.connected)
          refuse(holder.node->name + ": its cluster " + holder.file.cluster_id +
                 " was replaced in an earlier recovery, but has a majority again: power off the old "
                 "cluster's members, or keep using the old cluster");
        old_.push_back(&holder);
        continue;
      }
      clusters.insert(holder.file.cluster_id);
      members_.push_back(&holder);
    }
    if (members_.empty()) return refuse_without_survivors();
    if (clusters.size() > 1)
      return refuse("the nodes hold " + std::to_string(clusters.size()) + " different clusters of " + name_ +
                    ": " + join({clusters.begin(), clusters.end()}, ", "));
    std::ranges::stable_sort(members_,
                             [](const Holder* left, const Holder* right) { return further(*left, *right); });
    for (const Holder* holder : members_)
      recovery_.survivors.push_back({holder->node->name, holder->log.term, holder->log.index,
                                     holder->log.committed, holder->file.refused});
    refuse_what_was_heard_wrong();
    const std::size_t possible = count_possible();
    for (const std::string& id : forgotten_)
      if (!used_.contains(id))
        refuse("--forget " + id + ": no member of " + name_ + " outside the configuration has this id");
    if (!recovery_.refusals.empty()) return;
    if (possible * 2 > members_.front()->log.members.size()) return finish();
    refuse_while_it_works();
    if (recovery_.refusals.empty()) refuse_who_is_heard();
    recovery_.cluster_id = members_.front()->file.cluster_id;
    plan_surgery(members_);
  }

  /// The file's word for the dead is not enough: a survivor that still finds a majority hears some of them,
  /// though this machine may not reach them.
  void refuse_while_it_works() {
    for (const Holder* holder : members_)
      if (!by_word_.empty() && holder->connected)
        refuse(holder->node->name + " is connected to a majority of " + name_ +
               ", so the nodes marked as dead are running and only the local machine cannot reach them; if "
               "you have just powered them off, wait two election timers (" +
               std::to_string(2 * desired_.central.election_timer_ms / 1000) + " s)");
  }

  /// A garbled answer must not make a member disappear: what a server says of the members and what its file
  /// says is the same while nothing can be written.
  void refuse_what_was_heard_wrong() {
    for (const Holder* holder : members_) {
      if (!holder->raft || !holder->raft->is_member()) continue;
      std::set<std::string> listed;
      for (const RaftServerSeen& server : holder->raft->servers) listed.insert(server.address);
      if (listed == holder->log.members) continue;
      refuse(holder->node->name + ": its server lists " + join({listed.begin(), listed.end()}, ", ") +
             " as members, but its database file lists " +
             join({holder->log.members.begin(), holder->log.members.end()}, ", ") + ": try again");
    }
  }

  /// ovsdb-server(1), cluster/status: when a server last heard each of the others.
  void refuse_who_is_heard() {
    std::optional<std::int64_t> youngest;
    const std::int64_t limit = 2 * desired_.central.election_timer_ms;
    for (const Holder* holder : members_) {
      const RaftLook look{database_};
      if (!by_word_.empty() && holder->answers && !holder->raft)
        if (const auto why = facts_.unknown(holder->node->name, look)) {
          refuse(holder->node->name +
                 ": its server does not report which members it is in contact with: " + *why);
          recovery_.patience = {};
          return;
        }
      if (!holder->raft) continue;
      for (const RaftServerSeen& server : holder->raft->servers) {
        if (!by_word_.contains(server.address) || !server.heard_within(limit)) continue;
        youngest = std::min(youngest.value_or(*server.last_message_ms), *server.last_message_ms);
        refuse(holder->node->name + " received a message from " + server.address + ' ' +
               std::to_string(*server.last_message_ms) +
               " ms ago, so that server is running; if you have just powered it off, wait two election "
               "timers (" +
               std::to_string(limit / 1000) + " s)");
      }
    }
    if (youngest) recovery_.patience = Duration{limit - *youngest + 1};
  }

  void refuse_without_survivors() {
    for (const NodeSpec* node : desired_.nodes_in_file_order())
      if (const auto why = facts_.unknown(node->name, DatabaseFileLook{database_}))
        refuse(node->name + ": " + *why);
    refuse("no reachable node has a database file for " + name_ +
           ": bring back a node that has the file, or restore a backup");
  }

  const NodeSpec* node_at(const std::map<std::string, NodeSpec>& nodes, const std::string& address) const {
    for (const auto& [name, node] : nodes)
      if (resources::ssl_address(node.address, raft_port(database_)) == address) return &node;
    return nullptr;
  }

  /// Members that work or may come back, of those that the longest log lists; says which are lost.
  std::size_t count_possible() {
    std::size_t possible = 0;
    for (const std::string& address : members_.front()->log.members) {
      const auto survivor = std::ranges::find_if(
          members_, [&](const Holder* holder) { return holder->file.local_address == address; });
      if (survivor != members_.end()) {
        const Holder& holder = **survivor;
        if (holder.file.refused.empty())
          ++possible;
        else if (survivor != members_.begin())
          recovery_.lost.push_back(holder.node->name + " (" + address +
                                   "), whose server rejects its database file: " + holder.file.refused);
      } else if (may_come_back(address))
        ++possible;
    }
    return possible;
  }

  /// A member whose file is not seen. Whatever may come back may know of more than those that are here.
  bool may_come_back(const std::string& address) {
    if (const NodeSpec* dead = node_at(desired_.dead, address)) {
      if (const std::string why = resources::why_not_dead(facts_, dead->name); !why.empty()) {
        refuse(why);
        return true;
      }
      by_word_.insert(address);
      recovery_.lost.push_back(dead->name + " (" + address +
                               "), which is marked as dead in the configuration");
      return false;
    }
    const NodeSpec* node = node_at(desired_.nodes, address);
    if (!node) {
      const auto known = members_.front()->log.ids.find(address);
      const std::string id = known == members_.front()->log.ids.end() ? "" : known->second;
      if (forgets(id)) {
        by_word_.insert(address);
        recovery_.lost.push_back("server " + id + " (" + address + "), which is given with --forget");
        return false;
      }
      refuse((id.empty() ? address : "server " + id + " (" + address + ')') +
             " is a member, but matches no node in the configuration: add its host as a node, or, if the "
             "server is permanently lost, use --forget " +
             (id.empty() ? "ID" : id));
      return true;
    }
    if (const auto why = facts_.unknown(node->name, DatabaseFileLook{database_})) {
      refuse(node->name + " may come back: " + *why + "; if it is permanently lost, set `state = \"dead\"`");
      return true;
    }
    recovery_.lost.push_back(node->name + " (" + address + "), which no longer has the database file");
    return false;
  }

  bool forgets(const std::string& id) {
    const auto found = std::ranges::find_if(
        forgotten_, [&](const std::string& word) { return id.size() >= 4 && word.starts_with(id); });
    if (found == forgotten_.end()) return false;
    used_.insert(*found);
    return true;
  }

  /// There is, or can be, a majority.
  void finish() {
    const Holder& first = *members_.front();
    const bool recovered = !first.log.replaced.empty();
    // A kill may have left the server stopped, or starting: the gate of the step waits for it.
    const bool to_be_started = !(first.runs && first.connected) && first.log.members.size() == 1;
    if (recovered && (!old_.empty() || to_be_started)) return plan_surgery({&first});
    const bool free_places = first.log.members.size() < static_cast<std::size_t>(desired_.central.count);
    const bool some_wait = std::ranges::any_of(desired_.nodes_in_file_order(), [&](const NodeSpec* node) {
      return facts_.absent(node->name, DatabaseFileLook{database_}) &&
             (node->has("central") || (node->auto_services && free_places));
    });
    if (recovered && some_wait) {
      recovery_.apply_only = true;
      return;
    }
    // A server that has just lost the others goes on to say that it is connected for an election timeout.
    const auto connected =
        std::ranges::count_if(members_, [](const Holder* holder) { return holder->connected; });
    if (static_cast<std::size_t>(connected) * 2 > first.log.members.size())
      return refuse(name_ + " still has a majority, so there is nothing to recover" +
                    (forgotten_.empty() ? "" : "; `kiln apply` removes members that match no node"));
    std::vector<std::string> names;
    for (const Holder* holder : members_) names.push_back(holder->node->name);
    refuse("a majority of the members still exists, on " + join(names, ", ") +
           ": run `kiln apply` to start stopped servers; `journalctl -u " + unit_of(database_) +
           "` shows why a server cannot find the others");
  }

  Step step(const std::string& what, const HostName& host, std::string title, std::string why) const {
    return draft_step("recover/" + std::string(short_name(database_)) + ':' + what, host, std::move(title),
                      std::move(why), Risk::quorum);
  }

  void add(Step step, const std::vector<std::string>& after, const std::string& reason) {
    wait_for(step, after, reason);
    recovery_.plan.steps.push_back(std::move(step));
  }

  /// `group`: members of one cluster, the one whose rows are kept first. Steps that are done already are
  /// done again where that changes nothing.
  void plan_surgery(const std::vector<const Holder*>& group) {
    const Holder& kept = *group.front();
    const std::string node = kept.node->name;
    std::vector<const Holder*> others(group.begin() + 1, group.end());
    others.insert(others.end(), old_.begin(), old_.end());
    const bool lost = !recovery_.cluster_id.empty();

    std::vector<std::string> stopped;
    std::vector<const Holder*> running(others);
    if (lost) running.push_back(&kept);
    for (const Holder* holder : running) {
      if (!holder->runs) continue;
      Step stop = step("stop-" + holder->node->name, holder->node->name, "stop the server of " + name_,
                       "no server of the lost cluster may run while the new cluster replaces it");
      stop.actions.push_back(UnitAction{unit_of(database_), UnitVerb::stop});
      stopped.push_back(stop.id);
      add(std::move(stop), {}, "");
    }
    std::vector<std::string> ready = stopped;
    if (lost) {
      Step recreate =
          step("recreate", node, "create a new cluster for " + name_ + " from the data on " + node,
               "a majority of cluster " + recovery_.cluster_id + " is permanently lost");
      recreate.actions.push_back(RecreateDatabase{database_, recovery_.cluster_id, kept.file.local_address,
                                                  desired_.central.election_timer_ms});
      recreate.irreversible = true;
      ready = {recreate.id};
      add(std::move(recreate), stopped, "all servers must be stopped first");
    }
    const std::vector<std::string> told = add_resets(ready);
    Step start = step("start", node, "start the new " + name_, "the other members need a cluster to join");
    start.actions = {UnitAction{unit_of(database_), UnitVerb::start}};
    start.gates.push_back({node, DatabaseConnected{database_}, Duration{60000}});
    const std::string started = start.id;
    std::vector<std::string> before = ready;
    before.insert(before.end(), told.begin(), told.end());
    add(std::move(start), before,
        "first the old servers must stop, and the clients must forget the old cluster");
    for (const Holder* holder : others) {
      Step retire =
          step("retire-" + holder->node->name, holder->node->name,
               "archive the database file on " + holder->node->name + " so that it can join the new cluster",
               "the file belongs to the lost cluster");
      retire.actions.push_back(RetireDatabase{database_});
      std::vector<std::string> after{started};
      const std::string stop_id =
          "recover/" + std::string(short_name(database_)) + ":stop-" + holder->node->name;
      if (std::ranges::find(stopped, stop_id) != stopped.end()) after.push_back(stop_id);
      add(std::move(retire), after, "the file is archived only after the recovered database is running");
    }
  }

  /// A client waits for rows newer than any that it has seen, and the new cluster's log begins at the start
  /// (ovn-controller(8) and ovn-northd(8), *-cluster-state-reset). They are told while no server runs, so
  /// that none of them can see an old row after that.
  std::vector<std::string> add_resets(const std::vector<std::string>& after) {
    std::vector<std::string> ids;
    for (const NodeSpec* node : desired_.nodes_in_file_order())
      for (const DaemonKind* client : resources::clients_to_reset(database_)) {
        const bool restarts = client->reset == ClusterReset::restart;
        if (restarts ? !resources::is_active(facts_, node->name, client->unit)
                     : !facts_.seen(node->name, status_look_of(*client)))
          continue;
        Step reset = step(
            "reset-" + (restarts ? client->name : client->target.substr(4)) + '-' + node->name, node->name,
            restarts ? "restart the " + client->name : "reset the cluster state of " + client->target,
            "it would otherwise reject the new cluster, whose log index is lower");
        reset.actions.push_back(resources::reset_action(*client, database_));
        reset.risk = Risk::control_plane;
        ids.push_back(reset.id);
        add(std::move(reset), after, "all servers of the lost cluster must be stopped first");
      }
    return ids;
  }

  const Desired& desired_;
  const Facts& facts_;
  Database database_;
  std::string name_;
  Recovery recovery_;
  const std::vector<std::string>& forgotten_;
  std::set<std::string> used_;     ///< of those
  std::set<std::string> by_word_;  ///< addresses of who is lost because somebody says so, and no host does
  std::vector<Holder> holders_;
  std::vector<const Holder*> members_;  ///< of the cluster that counts, the longest log first
  std::vector<const Holder*> old_;      ///< of clusters that were replaced
};

}  // namespace

std::vector<Probe> recovery_probes(const Desired& desired, Database database) {
  std::vector<Probe> probes;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    for (Look& look : looks_at_node(database)) probes.push_back({node->name, std::move(look)});
  for (const auto& [name, node] : desired.dead) probes.push_back({name, HostLook{}});
  return probes;
}

Recovery plan_recovery(const Desired& desired, const Facts& facts, Database database,
                       const std::vector<std::string>& forgotten) {
  return RecoveryPlanning(desired, facts, database, forgotten).run();
}

bool has_same_outcome(const Recovery& approved, const Recovery& now) {
  if (!now.refusals.empty() || now.apply_only != approved.apply_only ||
      now.cluster_id != approved.cluster_id || now.lost != approved.lost)
    return false;
  if (!std::ranges::is_permutation(now.survivors, approved.survivors, {}, &Survivor::node, &Survivor::node))
    return false;
  if (now.survivors.empty()) return true;
  const Survivor& kept = now.survivors.front();
  const Survivor& shown = approved.survivors.front();
  return kept.node == shown.node && kept.refused == shown.refused &&
         std::tie(kept.term, kept.index) >= std::tie(shown.term, shown.index);
}

}  // namespace kiln::planner
