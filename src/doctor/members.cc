#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text.h"
#include "doctor/checks.h"
#include "resources/daemon.h"
#include "survey/status_parts.h"

// Checks of `kiln doctor`: the RAFT clusters of the two databases.

namespace kiln::doctor {
namespace {

using resources::Membership;

constexpr Duration kJoinWithin{60'000};  ///< a join that goes well takes a second or two

std::string name_of(Database database) {
  return std::string(schema_name(database));
}

std::string kick_command(Database database, const std::string& server) {
  return fmt::format("`ovn-appctl -t {} cluster/kick {} {}`", control_path(database), schema_name(database),
                     server);
}

/// Nodes whose members matter: the centrals, and whoever holds a file.
std::vector<HostName> holders(const Patient& patient, Database database) {
  std::vector<HostName> hosts = patient.placement().centrals;
  for (const NodeSpec* node : patient.desired().nodes_in_file_order())
    if (std::ranges::find(hosts, node->name) == hosts.end() &&
        !patient.facts().absent(node->name, DatabaseFileLook{database}))
      hosts.push_back(node->name);
  return hosts;
}

/// Ids of the clusters that members of this deployment are of.
std::set<std::string> clusters_of(const Patient& patient, Database database) {
  const Membership& members = patient.context.memberships.at(database);
  std::set<std::string> ids;
  for (const auto& [node, address] : members.addresses)
    if (const auto* file = patient.facts().seen<DatabaseFileSeen>(node, DatabaseFileLook{database});
        !patient.foreign.contains(node) && !file->cluster_id.empty())
      ids.insert(file->cluster_id);
  return ids;
}

/// Why the host's server does not start with its file, or "".
std::string why_refused(const Patient& patient, const HostName& host, Database database) {
  const auto* file = patient.facts().seen<DatabaseFileSeen>(host, DatabaseFileLook{database});
  return file ? file->refused : "";
}

/// Says whose member cannot be asked.
void note_silent(const Patient& patient, Database database, Examination& found) {
  for (const HostName& host : holders(patient, database))
    note_unknown(patient, host, RaftLook{database}, found);
}

/// Says it, if nobody is connected to the cluster and so can tell who its members are.
void note_unlisted(const Membership& members, Database database, Examination& found) {
  if (members.servers.empty())
    found.unknown(name_of(database), "no connected member reports the list of members");
}

/// Whom the members list, or, while nobody is connected, the one with the latest term: those who went away
/// are what a majority lacks.
resources::Servers last_servers(const Patient& patient, Database database) {
  resources::Servers servers = patient.context.memberships.at(database).servers;
  const RaftSeen* newest = servers.empty() ? resources::without_majority(patient.context, database) : nullptr;
  if (newest)
    for (const RaftServerSeen& server : newest->servers) servers.emplace(server.address, server.server_id);
  return servers;
}

/// Every node has answered, and no server of the database runs.
bool nobody_runs(const Patient& patient, Database database) {
  return std::ranges::all_of(holders(patient, database), [&](const HostName& host) {
    return patient.facts().absent(host, RaftLook{database});
  });
}

bool is_joining_or_leaving(const RaftSeen* raft) {
  return raft != nullptr && (raft->status == "joining cluster" || raft->status == "leaving cluster");
}

/// Several servers are listed at one address: what is there is the one that the node's file is of.
void judge_address(const Patient& patient, Database database, const std::string& address,
                   const std::set<std::string>& ids, Examination& found) {
  const Membership& members = patient.context.memberships.at(database);
  const std::string leader = members.leader.empty() ? "the leader" : members.leader;
  std::string there;
  for (const HostName& host : holders(patient, database))
    if (const auto* file = patient.facts().seen<DatabaseFileSeen>(host, DatabaseFileLook{database});
        file && file->local_address == address)
      there = file->server_id;
  std::vector<std::string> kicks;
  for (const std::string& id : ids)
    if (!there.empty() && !there.starts_with(id)) kicks.push_back(kick_command(database, id));
  found.fail(
      std::string(schema_name(database)),
      fmt::format("servers {} are all listed at {}: only one can run there, but all count towards the quorum",
                  fmt::join(ids, ", "), address),
      kicks.empty() ? fmt::format("`ovsdb-tool db-sid {}` on the node with that address shows the server id "
                                  "to keep; on {}, remove each of the other ids with {}",
                                  file_path(database), leader, kick_command(database, "ID"))
                    : "on " + leader + ": " + join(kicks, ", "));
}

/// Its host answers, and it does not: one of the troubles says so.
bool hangs(const Patient& patient, const HostName& host, Database database) {
  return patient.facts().seen<HostSeen>(host, HostLook{}) &&
         patient.facts().unknown(host, RaftLook{database}) &&
         std::ranges::any_of(patient.troubles, [&](const Finding& trouble) {
           return trouble.resource == resources::database_id(host, database);
         });
}

/// How many of its members the database's leader hears, if not the one at this node: "2 of 3"; else "".
std::string why_unheard(const Patient& patient, const NodeSpec& node, Database database) {
  const HostName& host = patient.context.memberships.at(database).leader;
  const auto* leader = patient.facts().seen<RaftSeen>(host, RaftLook{database});
  if (!leader) return "";
  const auto listed = std::ranges::find(
      leader->servers, resources::ssl_address(node.address, raft_port(database)), &RaftServerSeen::address);
  if (listed == leader->servers.end() || listed->heard_within(leader->election_timer_ms)) return "";
  return fmt::format("{} of {}", leader->heard(), leader->servers.size());
}

/// Of a host that does not answer the leaders tell whether its members still count.
void judge_unheard(const Patient& patient, Examination& found) {
  for (const HostName& host : engine::silent_hosts(patient.desired(), patient.facts())) {
    std::vector<std::string> left;
    for (const Database database : kClustered)
      if (const std::string heard = why_unheard(patient, patient.desired().nodes.at(host), database);
          !heard.empty())
        left.push_back(name_of(database) + " has " + heard);
    if (!left.empty())
      found.warn(host, "the other members cannot reach it either; members in contact: " + join(left, ", "),
                 "start it before another central node stops; if it is permanently lost, set `state = "
                 "\"dead\"` and run `kiln apply`");
  }
}

std::string passed_text(const survey::DatabaseClusterStatus& database) {
  return fmt::format("{}: {}, {}", database.name, count_of(database.members.size(), "member", "members"),
                     database.leader.empty() ? "with a leader" : "leader " + database.leader);
}

}  // namespace

void judge_quorum(const Patient& patient, Examination& found) {
  for (const auto& [database, members] : patient.context.memberships) {
    if (const std::set<std::string> clusters = clusters_of(patient, database); clusters.size() > 1)
      found.fail(
          name_of(database),
          fmt::format("the nodes hold {} different clusters: {}", clusters.size(), fmt::join(clusters, ", ")),
          "decide which cluster to keep; on the nodes of the other, stop the server and move its database "
          "file away, then run `kiln apply`");
    for (const HostName& host : holders(patient, database))
      if (!hangs(patient, host, database)) note_unknown(patient, host, RaftLook{database}, found);
    for (const HostName& host : holders(patient, database))
      if (const std::string why = why_refused(patient, host, database); !why.empty())
        found.fail(
            host,
            fmt::format("ovsdb-server rejects its database file for {}: {}", schema_name(database), why),
            members.left.contains(host) ? kApply
                                        : fmt::format("`kiln recover --db {}`", short_name(database)));
    if (nobody_runs(patient, database))
      found.fail(name_of(database), "no node is running a member of this database", kApply);
  }
  judge_unheard(patient, found);
  for (const Database database : kClustered)
    for (Finding trouble : patient.troubles) {
      const HostName host = trouble.host;
      const auto* raft = patient.facts().seen<RaftSeen>(host, RaftLook{database});
      if (trouble.resource != resources::database_id(host, database) || is_joining_or_leaving(raft)) continue;
      // The state of a member is reported with the name of its database.
      if (raft == nullptr || raft->works()) trouble.evidence.insert(0, name_of(database) + ": ");
      found.add(Health::fail, host, std::move(trouble));
    }
  std::vector<std::string> texts;
  for (const survey::DatabaseClusterStatus& database :
       survey::databases_of(patient.desired(), patient.placement(), patient.facts()))
    texts.push_back(passed_text(database));
  found.passed = join(texts, "; ");
}

void judge_stranger_members(const Patient& patient, Examination& found) {
  for (const auto& [database, members] : patient.context.memberships) {
    note_silent(patient, database, found);
    const resources::Servers servers = last_servers(patient, database);
    const std::set<std::string> strangers =
        resources::strangers(patient.desired(), patient.facts(), database, servers);
    // What those say who are cut off may be old: it shows who is a stranger, and not that nobody is.
    if (strangers.empty()) note_unlisted(members, database, found);
    for (const std::string& address : strangers) {
      const std::string& server = servers.at(address);
      found.fail(name_of(database),
                 fmt::format("server {} at {} is a member, but matches no node in the configuration; it "
                             "counts towards the quorum",
                             server, address),
                 "run `kiln apply` to remove it if the cluster has a majority; if the majority is "
                 "permanently lost, run `kiln recover --db " +
                     std::string(short_name(database)) + " --forget " + server +
                     "`. If its node was deleted from the configuration by mistake, add it back first");
    }
    for (const auto& [name, node] : patient.desired().dead)
      if (servers.contains(resources::ssl_address(node.address, raft_port(database))))
        found.warn(name, "it is marked as dead, but is still a member of " + name_of(database), kApply);
  }
  found.passed = "every member matches a node in the configuration";
}

void judge_joining_members(const Patient& patient, Examination& found) {
  for (const auto& [database, members] : patient.context.memberships) {
    note_silent(patient, database, found);
    for (const HostName& host : holders(patient, database)) {
      const auto* raft = patient.facts().seen<RaftSeen>(host, RaftLook{database});
      if (!is_joining_or_leaving(raft)) continue;
      const auto since = resources::runs_for(patient.facts(), host, std::string(server_unit(database)));
      const std::string evidence = fmt::format(
          "its member of {} is {}{}", schema_name(database), raft->status,
          since ? fmt::format("; its server has been running for {} s", since->count() / 1000) : "");
      const std::string mend = fmt::format(
          "if an apply is running, wait for it. Otherwise run `journalctl -u {0}` on the host to see how the "
          "other members reply, then run `kiln apply`. If this node should not be a central node, run "
          "`systemctl stop {0}` on the host before the apply",
          server_unit(database));
      if (raft->status == "joining cluster" && since && *since > kJoinWithin)
        found.fail(host, evidence, mend);
      else
        found.warn(host, evidence, mend);
    }
  }
  found.passed = "no member is joining or leaving";
}

void judge_member_addresses(const Patient& patient, Examination& found) {
  for (const auto& [database, members] : patient.context.memberships) {
    note_silent(patient, database, found);
    note_unlisted(members, database, found);
    std::map<std::string, std::set<std::string>> servers;  // ids by address, whoever lists them
    for (const HostName& host : holders(patient, database))
      if (const auto* raft = patient.facts().seen<RaftSeen>(host, RaftLook{database});
          raft && raft->is_member())
        for (const RaftServerSeen& server : raft->servers) servers[server.address].insert(server.server_id);
    for (const auto& [address, ids] : servers)
      if (ids.size() > 1) judge_address(patient, database, address, ids, found);
    for (const std::string& node : members.left)
      if (why_refused(patient, node, database).empty())
        found.fail(node,
                   "its database file for " + name_of(database) +
                       " belongs to a server that was removed from the cluster, and can no longer be used",
                   kApply);
  }
  found.passed = "each member has a unique address";
}

std::vector<Probe> doctor_member_probes(const Desired& desired) {
  std::vector<Probe> probes;
  for (const auto& [name, node] : desired.nodes) probes.push_back({name, resources::uptime_look()});
  return probes;
}

}  // namespace kiln::doctor
