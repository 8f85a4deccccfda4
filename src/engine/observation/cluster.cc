#include "engine/observation/cluster.h"

#include <algorithm>
#include <set>

#include "base/text.h"
#include "model/silence.h"

namespace kiln::engine {
namespace {

constexpr const char* kClusteredModel = "clustered";  // ovsdb-server(5), Database.model
constexpr Duration kLeaderIsRecent{100};

std::vector<Look> looks_at_member(Database database) {
  return {DatabaseLook{database}, DatabaseFileLook{database}, RaftLook{database}};
}

/// One that has just lost the others says for an election timer that it is connected, and leads: what it is
/// sent then is not confirmed to anybody.
std::string why_alone(const HostName& host, Database database, const Facts& facts) {
  const auto* raft = facts.seen<RaftSeen>(host, RaftLook{database});
  if (!raft || raft->role != "leader") return "";
  if (raft->heard() * 2 > raft->servers.size()) return "";
  return "it is the leader, but is in contact with only " + std::to_string(raft->heard()) + " of " +
         count_of(raft->servers.size(), "member", "members");
}

/// By its own word.
bool leads(const DatabaseSeen* status) {
  return status && status->connected && status->leader && status->model == kClusteredModel;
}

/// Why this member cannot be asked, or nothing if no database is there.
std::optional<std::string> trouble(const HostName& host, Database database, const Facts& facts) {
  if (const auto why = facts.unknown(host, DatabaseLook{database})) return why;
  if (const auto* status = facts.seen<DatabaseSeen>(host, DatabaseLook{database}))
    return status->connected ? why_alone(host, database, facts) : "not connected to its cluster";
  if (const auto why = facts.unknown(host, DatabaseFileLook{database})) return why;
  // One that was only made holds no rows.
  const auto* file = facts.seen<DatabaseFileSeen>(host, DatabaseFileLook{database});
  if (file && !file->refused.empty()) return "ovsdb-server rejects the database file: " + file->refused;
  if (file && file->used) return "the database server is not running";
  return std::nullopt;
}

/// The member's rows as facts of kCluster.
Result<Facts> rows_of_member(const HostName& member, const std::vector<Look>& looks,
                             transport::Transport& transport, Duration timeout) {
  const Facts facts = transport.look(member, looks, timeout);
  // A member that has stopped serving says Absent, which is not the cluster's answer.
  if (std::ranges::none_of(looks, [&](const Look& look) { return facts.seen(member, look) != nullptr; }))
    return fail(ErrorCode::unreachable, "no member responded");
  Facts renamed;
  for (const Look& look : looks) renamed.set({kCluster, look}, facts.at({member, look}));
  return renamed;
}

/// With remotes, the transport finds the leader.
Members remote_leader(Database database, transport::Transport& transport, Duration timeout) {
  const DatabaseLook look{database};
  const Facts facts = transport.look(kCluster, {look}, timeout);
  if (facts.seen(kCluster, look)) return {.usable = {kCluster}, .why = {}};
  return {.usable = {},
          .absent = facts.absent(kCluster, look),
          .why = facts.cause(kCluster, look).value_or("the configuration has no [southbound]")};
}

}  // namespace

std::vector<HostName> possible_centrals(const Desired& desired) {
  std::vector<HostName> names;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (node->auto_services || node->has("central")) names.push_back(node->name);
  return names;
}

std::vector<Probe> member_probes(const Desired& desired, Database database) {
  std::vector<Probe> probes;
  if (desired.connects_directly()) return probes;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    for (Look& look : looks_at_member(database)) probes.push_back({node->name, std::move(look)});
  return probes;
}

void add_holders(std::vector<HostName>& hosts, const Desired& desired, Database database,
                 const Facts& facts) {
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (facts.seen<DatabaseFileSeen>(node->name, DatabaseFileLook{database}) &&
        std::ranges::find(hosts, node->name) == hosts.end())
      hosts.push_back(node->name);
}

Members members_of(const Desired& desired, Database database, const Facts& facts) {
  struct Candidate {
    HostName host;
    bool clustered;
    bool leader;
    std::int64_t index;
  };
  std::vector<Candidate> candidates;
  std::vector<Candidate> fresh;
  std::vector<std::string> problems;
  std::map<HostName, std::string> silent;
  std::vector<HostName> hosts = possible_centrals(desired);
  add_holders(hosts, desired, database, facts);
  for (const HostName& host : hosts) {
    const auto* status = facts.seen<DatabaseSeen>(host, DatabaseLook{database});
    const bool clustered = status && status->model == kClusteredModel;
    const auto* file = facts.seen<DatabaseFileSeen>(host, DatabaseFileLook{database});
    const bool empty = file && !file->clustered && !file->used;
    if (status && status->connected && why_alone(host, database, facts).empty())
      (empty ? fresh : candidates).push_back({host, clustered, status->leader, status->index});
    else if (std::string all = why_silent(facts, host); !all.empty())
      silent.emplace(host, std::move(all));
    else if (const auto why = trouble(host, database, facts))
      problems.push_back(host + ": " + *why);
  }
  for (std::string& text : told_together(silent)) problems.push_back(std::move(text));
  // A standalone database without rows is what a package has made for itself: it speaks for the cluster only
  // where nobody else may hold rows.
  if (candidates.empty() && problems.empty()) candidates = std::move(fresh);
  // Of two that say they lead, the one further on is right: the other has not yet heard.
  std::ranges::stable_sort(candidates, [](const Candidate& left, const Candidate& right) {
    if (left.clustered != right.clustered) return left.clustered;  // a standalone one says that it leads
    return left.leader != right.leader ? left.leader : left.leader && left.index > right.index;
  });
  Members members;
  for (const Candidate& candidate : candidates) members.usable.push_back(candidate.host);
  members.absent = candidates.empty() && problems.empty();
  if (candidates.empty())
    members.why = "no member of " + std::string(schema_name(database)) + " is available" +
                  (problems.empty() ? "" : ": " + join(problems, "; "));
  return members;
}

std::optional<HostName> Cluster::leader(Database database) {
  HostName host;
  {
    const std::lock_guard lock(mutex_);
    if (last_[database].empty()) return std::nullopt;
    host = last_[database].front();
  }
  const Facts facts = transport_.look(host, {DatabaseLook{database}}, look_timeout_);
  if (leads(facts.seen<DatabaseSeen>(host, DatabaseLook{database}))) return host;
  const std::lock_guard lock(mutex_);
  asked_in_vain_[database] = host;
  confirmed_.erase(database);
  return std::nullopt;
}

std::optional<HostName> Cluster::recent_leader(Database database, Duration now) {
  {
    const std::lock_guard lock(mutex_);
    const auto known = confirmed_.find(database);
    if (known != confirmed_.end() && now - known->second.second < kLeaderIsRecent) return known->second.first;
  }
  const std::optional<HostName> host = leader(database);
  const std::lock_guard lock(mutex_);
  if (host) confirmed_[database] = {*host, now};
  return host;
}

Members Cluster::find(Database database) {
  if (desired_.connects_directly()) {
    Members leader = remote_leader(database, transport_, look_timeout_);
    remember(database, leader);
    return leader;
  }
  Facts facts;
  for (const HostName& host : in_order_of_use(database)) {
    facts.merge(transport_.look(host, looks_at_member(database), look_timeout_));
    if (leads(facts.seen<DatabaseSeen>(host, DatabaseLook{database})) &&
        why_alone(host, database, facts).empty())
      break;
  }
  Members members = members_of(desired_, database, facts);
  // Who was not asked, because a leader came first, is no problem of anybody's.
  remember(database, members);
  return members;
}

Facts Cluster::look(Database database, const std::vector<Look>& looks) {
  if (desired_.connects_directly()) return transport_.look(kCluster, looks, look_timeout_);
  std::vector<HostName> known;
  {
    const std::lock_guard lock(mutex_);
    known = last_[database];
  }
  Result<Facts> rows = on_leader({.usable = std::move(known), .why = {}}, [&](const HostName& host) {
    Result<Facts> read = rows_of_member(host, looks, transport_, look_timeout_);
    if (!read) forget(database, host);
    return read;
  });
  return rows ? std::move(*rows) : read_from_leader(find(database), looks, transport_, look_timeout_);
}

std::vector<HostName> Cluster::in_order_of_use(Database database) {
  std::vector<HostName> hosts = possible_centrals(desired_);
  hosts.insert(hosts.end(), leaving_.begin(), leaving_.end());
  const std::lock_guard lock(mutex_);
  const std::vector<HostName>& last = last_[database];
  const HostName& in_vain = asked_in_vain_[database];
  std::ranges::stable_sort(hosts, {}, [&](const HostName& host) {
    return host == in_vain ? std::ssize(last) + 1 : std::ranges::find(last, host) - last.begin();
  });
  return hosts;
}

void Cluster::lose(Database database) {
  const std::lock_guard lock(mutex_);
  lost_.insert(database);
}

bool Cluster::was_lost(Database database) {
  const std::lock_guard lock(mutex_);
  return lost_.contains(database);
}

void Cluster::remember(Database database, const Members& members) {
  const std::lock_guard lock(mutex_);
  if (!members.usable.empty()) lost_.erase(database);
  last_[database] = members.usable;
  asked_in_vain_.erase(database);
  confirmed_.erase(database);
}

void Cluster::forget(Database database, const HostName& host) {
  const std::lock_guard lock(mutex_);
  std::erase(last_[database], host);
  confirmed_.erase(database);
}

std::vector<HostName> leaving_hosts(const Desired& desired, const Plan& plan) {
  std::set<HostName> hosts;
  for (const Change& change : plan.changes) {
    // One that is put off goes on as a member.
    const HostName node(change.id.parent());
    const bool goes = change.verb == Verb::remove || change.verb == Verb::defer;
    if (change.id.kind == kDatabaseKind && goes && desired.nodes.contains(node)) hosts.insert(node);
  }
  for (const HostName& central : possible_centrals(desired)) hosts.erase(central);
  return {hosts.begin(), hosts.end()};
}

Facts read_from_leader(const Members& members, const std::vector<Look>& looks,
                       transport::Transport& transport, Duration timeout) {
  Result<Facts> rows = on_leader(
      members, [&](const HostName& host) { return rows_of_member(host, looks, transport, timeout); });
  if (rows) return std::move(*rows);
  const Fact instead = members.absent ? Fact(Absent{}) : Fact(Unknown{rows.error().text()});
  Facts facts;
  for (const Look& look : looks) facts.set({kCluster, look}, instead);
  return facts;
}

}  // namespace kiln::engine
