#include "survey/external.h"

#include <algorithm>

#include "base/text.h"
#include "health/works.h"
#include "survey/status_parts.h"

namespace kiln::survey {
namespace {

/// A client certificate that expires sooner than this gets a warning.
constexpr std::int64_t kClientCertificateDays = 30;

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

Examination judge_remotes(const Patient& patient) {
  Examination found{"remotes", {}, {}};
  std::vector<std::string> passed;
  for (const DatabaseClusterStatus& database : external_databases(patient.desired(), patient.facts())) {
    if (database.schema_version.empty()) {
      found.fail(database.name, database.problem,
                 "correct the remotes or the TLS files, or repair the database");
      continue;
    }
    passed.push_back(database.name + " is served by " + database.leader);
    if (!database.problem.empty())
      found.warn(database.name, database.problem, "start the member, or remove it from `remote`");
    for (const MemberStatus& member : database.members)
      if (member.role == "unknown" && member.status != "unreachable")
        found.warn(member.node, "it is " + member.status, "check that it can reach the other members");
  }
  for (const CertificateStatus& certificate :
       client_certificates(patient.desired(), patient.facts(), patient.now))
    if (certificate.problem.empty() && certificate.days_left >= 0 &&
        certificate.days_left < kClientCertificateDays)
      found.warn(certificate.name,
                 "the certificate expires in " +
                     count_of(static_cast<std::size_t>(certificate.days_left), "day", "days"),
                 "renew it");
  found.passed = join(passed, "; ");
  return found;
}

Examination judge_external_northd(const Patient& patient) {
  Examination found{"northd", "ovn-northd has processed every change that was waited for", {}};
  if (patient.facts().unknown(kCluster, health::northd_options_look()))
    found.unknown("OVN_Northbound", "the database cannot be read");
  else if (health::never_had_northd(patient.facts()))
    found.warn("ovn-northd", "none has ever connected to this database, so its rows have no effect",
               "start ovn-northd");
  for (const Trouble& trouble : patient.troubles)
    if (trouble.resource.kind == kNorthdKind) found.fail("ovn-northd", trouble.seen, trouble.mend);
  return found;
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

std::vector<Examination> examine_external(const Patient& patient) {
  return {judge_remotes(patient), judge_external_northd(patient)};
}

}  // namespace kiln::survey
