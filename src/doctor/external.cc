#include "doctor/checks.h"

#include "base/text.h"
#include "health/works.h"
#include "resources/nb/rows.h"
#include "survey/status_parts.h"

namespace kiln::doctor {
namespace {

/// A client certificate that expires sooner than this gets a warning.
constexpr std::int64_t kClientCertificateDays = 30;

}  // namespace

void judge_remotes(const Patient& patient, Examination& found) {
  std::vector<std::string> passed;
  for (const survey::DatabaseClusterStatus& database :
       survey::external_databases(patient.desired(), patient.facts())) {
    if (database.schema_version.empty()) {
      found.fail(database.name, database.problem,
                 "correct the remotes or the TLS files, or repair the database");
      continue;
    }
    passed.push_back(database.name + " is served by " + database.leader);
    if (!database.problem.empty())
      found.warn(database.name, database.problem, "start the member, or remove it from `remote`");
    for (const survey::MemberStatus& member : database.members)
      if (member.role == "unknown" && member.status != "unreachable")
        found.warn(member.node, "it is " + member.status, "check that it can reach the other members");
  }
  for (const survey::CertificateStatus& certificate :
       survey::client_certificates(patient.desired(), patient.facts(), patient.now))
    if (certificate.problem.empty() && certificate.days_left >= 0 &&
        certificate.days_left < kClientCertificateDays)
      found.warn(certificate.name,
                 "the certificate expires in " +
                     count_of(static_cast<std::size_t>(certificate.days_left), "day", "days"),
                 "renew it");
  found.passed = join(passed, "; ");
}

void judge_external_northd(const Patient& patient, Examination& found) {
  found.passed = "ovn-northd has processed every change that was waited for";
  if (patient.facts().unknown(kCluster, resources::global_options_look()))
    found.unknown("OVN_Northbound", "the database cannot be read");
  else if (health::never_had_northd(patient.facts()))
    found.warn("ovn-northd", "none has ever connected to this database, so its rows have no effect",
               "start ovn-northd");
  for (const Finding& trouble : patient.troubles)
    if (trouble.resource.kind == kNorthdKind) found.add(Health::fail, "ovn-northd", trouble);
}

}  // namespace kiln::doctor
