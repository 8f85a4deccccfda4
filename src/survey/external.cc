#include <algorithm>

#include "base/text.h"
#include "survey/status_parts.h"

// The databases in [northbound] and [southbound].

namespace kiln::survey {
namespace {

/// The error of a remote already names the database.
std::string why_unanswered(const Facts& facts, const HostName& host, const DatabaseLook& look) {
  const auto* const unknown = std::get_if<Unknown>(&facts.at({host, look}));
  return unknown ? unknown->why : "";
}

MemberStatus remote_member(const std::string& remote, const DatabaseSeen* seen) {
  MemberStatus member;
  member.node = member.address = remote;
  member.role = "unknown";
  member.status = "unreachable";
  if (!seen) return member;
  member.server_id = seen->server_id;
  member.schema_version = seen->schema_version;
  member.status = !seen->connected             ? "disconnected from the cluster"
                  : seen->model == "clustered" ? "cluster member"
                                               : seen->model;
  member.works = seen->connected;
  if (seen->connected) member.role = seen->leader ? "leader" : "follower";
  return member;
}

DatabaseClusterStatus external_database(const Desired& desired, Database database, const Facts& facts) {
  const DatabaseLook look{database};
  DatabaseClusterStatus status;
  status.name = schema_name(database);
  const auto* const leader = facts.seen<DatabaseSeen>(kCluster, look);
  std::vector<std::string> problems;
  for (const std::string& remote : desired.remote(database).remotes) {
    const auto* const seen = facts.seen<DatabaseSeen>(remote, look);
    MemberStatus& member = status.members.emplace_back(remote_member(remote, seen));
    if (!seen) problems.push_back(remote + ": " + why_unanswered(facts, remote, look));
    if (!seen || !leader) continue;
    if (seen->model == "clustered") member.lag = std::max<std::int64_t>(0, leader->index - seen->index);
    if (status.leader.empty() && seen->server_id == leader->server_id) status.leader = remote;
  }
  if (leader) {
    status.cluster_id = leader->cluster_id;
    status.schema_version = leader->schema_version;
  }
  status.problem = leader ? join(problems, "; ") : why_unanswered(facts, kCluster, look);
  return status;
}

}  // namespace

std::vector<Probe> external_probes(const Desired& desired) {
  std::vector<Probe> probes;
  for (const Database database : kClustered) {
    const RemoteSpec& spec = desired.remote(database);
    if (spec.remotes.empty()) continue;
    probes.push_back({kCluster, DatabaseLook{database}});
    for (const std::string& remote : spec.remotes) probes.push_back({remote, DatabaseLook{database}});
    if (!spec.certificate.empty()) probes.push_back({kController, FileLook{spec.certificate, true}});
  }
  return probes;
}

std::vector<DatabaseClusterStatus> external_databases(const Desired& desired, const Facts& facts) {
  std::vector<DatabaseClusterStatus> databases;
  for (const Database database : kClustered)
    if (!desired.remote(database).remotes.empty())
      databases.push_back(external_database(desired, database, facts));
  return databases;
}

}  // namespace kiln::survey
