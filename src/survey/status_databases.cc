#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "engine/observation/cluster.h"
#include "survey/status_parts.h"

// The two clustered databases and their members.

namespace kiln::survey {
namespace {

/// Of the schema that the node's packages bring, or "".
std::string expected_version(const HostName& host, Database database, const Facts& facts) {
  const auto* release = facts.seen<ReleaseSeen>(host, ReleaseLook{});
  if (!release) return {};
  const auto schema = release->schemas.find(database);
  return schema == release->schemas.end() ? std::string() : schema->second;
}

/// What becomes of a database whose members have packages with a later schema, or "".
std::string what_of_next_schema(const Desired& desired, const resources::Placement& placement,
                                Database database, const std::string& served, const Facts& facts) {
  std::vector<resources::Report> reports;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (node->stays())
      reports.push_back(resources::report_of(node->name, placement.has(node->name, "central"), facts));
  const std::string next = served.empty() ? served : resources::next_schema(reports, database, served);
  if (next == served) return "";
  const std::string why = resources::why_not_converted(reports, database, next);
  if (why.empty()) return "`kiln apply` converts it to schema " + next;
  std::vector<HostName> behind;
  for (const resources::Report& report : reports)
    if (!report.is_at(desired.packages.ovn)) behind.push_back(report.node);
  if (desired.packages.ovn.empty() || desired.packages.source == "none" || behind.empty()) return why;
  return fmt::format("{}; `kiln apply` installs OVN {} on {}", why, desired.packages.ovn, join(behind, ", "));
}

MemberStatus member_of(const HostName& host, Database database, const Facts& facts) {
  MemberStatus member;
  member.node = host;
  member.expected_schema_version = expected_version(host, database, facts);
  if (const auto* status = facts.seen<DatabaseSeen>(host, DatabaseLook{database}))
    member.schema_version = status->schema_version;
  if (const auto* file = facts.seen<DatabaseFileSeen>(host, DatabaseFileLook{database})) {
    member.server_id = file->server_id;
    member.address = file->local_address;
  }
  if (const auto* raft = facts.seen<RaftSeen>(host, RaftLook{database})) {
    member.server_id = raft->server_id;
    member.address = raft->address;
    member.role = raft->role;
    member.status = raft->status;
    member.works = raft->works();
    return member;
  }
  const bool none = facts.absent(host, DatabaseFileLook{database});
  member.role = none ? "not a member" : "unknown";
  const auto* file = facts.seen<DatabaseFileSeen>(host, DatabaseFileLook{database});
  if (!none && facts.absent(host, RaftLook{database}))
    member.status = file && !file->refused.empty() ? "database file rejected" : "server stopped";
  return member;
}

/// By its own word and, where it is less, by what it has confirmed to the leader.
std::int64_t lag_of(const RaftSeen& member, const RaftSeen& leader) {
  std::int64_t next = member.log_next;
  const RaftServerSeen* listed = leader.listed(member);
  if (listed && !listed->self && listed->match_index && member.term == leader.term)
    next = std::min(next, *listed->match_index + 1);
  return std::max<std::int64_t>(0, leader.log_next - next);
}

/// What is wrong with files of several clusters, or "".
std::string why_split(const std::vector<HostName>& hosts, Database database, const Facts& facts) {
  std::map<std::string, std::vector<std::string>> clusters;
  for (const HostName& host : hosts)
    if (const auto* file = facts.seen<DatabaseFileSeen>(host, DatabaseFileLook{database});
        file && !file->cluster_id.empty())
      clusters[file->cluster_id].push_back(host);
  if (clusters.size() < 2) return "";
  std::vector<std::string> texts;
  for (const auto& [id, members] : clusters) texts.push_back(id + " on " + join(members, ", "));
  return "the members belong to " + std::to_string(clusters.size()) +
         " separate clusters: " + join(texts, "; ");
}

/// Members that no row shows, or "".
std::string strangers_text(const Desired& desired, Database database, const Facts& facts) {
  const resources::Servers servers = resources::listed_servers(desired, facts, database);
  const std::set<std::string> strangers = resources::strangers(desired, facts, database, servers);
  if (strangers.empty()) return "";
  return count_of(strangers.size(), "other member matches", "other members match") +
         " no node in the configuration: " + join({strangers.begin(), strangers.end()}, ", ");
}

DatabaseClusterStatus database_of(const Desired& desired, const resources::Placement& placement,
                                  Database database, const Facts& facts) {
  DatabaseClusterStatus status;
  status.name = schema_name(database);
  std::vector<HostName> hosts = placement.centrals;
  engine::add_holders(hosts, desired, database, facts);
  status.leader = resources::leader_of(hosts, database, facts);
  const auto* leader = facts.seen<RaftSeen>(status.leader, RaftLook{database});
  for (const HostName& host : hosts) {
    MemberStatus member = member_of(host, database, facts);
    const auto* raft = facts.seen<RaftSeen>(host, RaftLook{database});
    if (leader && raft) member.lag = lag_of(*raft, *leader);
    if (status.schema_version.empty()) status.schema_version = member.schema_version;
    status.members.push_back(std::move(member));
  }
  if (leader) {
    status.cluster_id = leader->cluster_id;
    if (const auto* served = facts.seen<DatabaseSeen>(status.leader, DatabaseLook{database}))
      status.schema_version = served->schema_version;
  }
  status.next_schema = what_of_next_schema(desired, placement, database, status.schema_version, facts);
  status.problem = why_split(hosts, database, facts);
  if (!leader && status.problem.empty()) status.problem = "no member reports that it is the leader";
  if (status.problem.empty()) status.problem = strangers_text(desired, database, facts);
  return status;
}

}  // namespace

std::vector<Probe> database_probes(const Desired& desired) {
  std::vector<Probe> probes;
  for (const Database database : kClustered)
    for (const NodeSpec* node : desired.nodes_in_file_order()) {
      probes.push_back({node->name, RaftLook{database}});
      probes.push_back({node->name, DatabaseLook{database}});
      probes.push_back({node->name, DatabaseFileLook{database}});
    }
  for (const NodeSpec* node : desired.nodes_in_file_order())
    for (Probe& probe : resources::probes_of_report(node->name)) probes.push_back(std::move(probe));
  return probes;
}

std::vector<DatabaseClusterStatus> databases_of(const Desired& desired, const resources::Placement& placement,
                                                const Facts& facts) {
  std::vector<DatabaseClusterStatus> databases;
  if (placement.centrals.empty()) return databases;
  for (const Database database : kClustered)
    databases.push_back(database_of(desired, placement, database, facts));
  return databases;
}

}  // namespace kiln::survey
