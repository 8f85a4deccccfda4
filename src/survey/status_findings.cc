#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "engine/observation/pending.h"
#include "survey/status.h"

namespace kiln::survey {
namespace {

class StatusFindings {
 public:
  explicit StatusFindings(Status& status) : status_(status) {
    for (const Finding& finding : status.findings)
      if (finding.severity == Health::fail) explained_.insert(finding.subject);
  }

  void add_nodes() {
    for (const NodeStatus& node : status_.nodes) {
      if (!node.reachable) {
        add("hosts", node.name,
            "cannot be inspected: " + (node.problem.empty() ? "unreachable" : node.problem));
        explained_.insert(node.name);
      } else if (!node.problem.empty()) {
        add("nodes", node.name, node.problem);
      }
      if (node.former) add("nodes", node.name, "no longer configured, but not removed yet");
      for (const ServiceStatus& service : node.services)
        if (!service.is_healthy())
          add_unexplained("services", node.name, "service " + service.name + " is " + service.state);
    }
  }

  void add_tables() {
    for (const HostName& host : status_.pending.unseen)
      add_unexplained("hosts", host, "cannot be inspected completely");
    for (const DatabaseClusterStatus& database : status_.databases) {
      if (!database.problem.empty() || database.leader.empty())
        add_unexplained("databases", database.name,
                        database.problem.empty() ? "no leader" : database.problem);
      for (const MemberStatus& member : database.members)
        if (!member.works)
          add_unexplained("databases", member.node,
                          "its member of " + database.name +
                              " does not serve: " + (member.status.empty() ? member.role : member.status));
    }
    for (const ChassisStatus& chassis : status_.chassis)
      if (chassis.is_stranger())
        add_unexplained("chassis", "chassis " + chassis.name, "it matches no configured node");
    for (const CertificateStatus& one : status_.certificates)
      if (!one.problem.empty() || one.days_left < 0)
        add_unexplained(
            "certificates", one.node,
            "certificate " + one.name + (one.problem.empty() ? " has expired" : ": " + one.problem));
  }

  void add_differences() {
    const engine::Pending& pending = status_.pending;
    for (const std::string& error : pending.errors) add(kDifferences, "", "error: " + error);
    if (!pending.unknown.empty()) add(kDifferences, "", "unknown: " + engine::unknown_in_short(pending));
    if (!pending.waiting.empty()) add(kDifferences, "", "waiting: " + engine::waiting_in_short(pending));
    if (!pending.changes.empty()) add(kDifferences, "", engine::changes_in_short(pending));
    std::vector<std::string> warnings = status_.pauses;
    if (!pending.outdated.empty()) warnings.push_back(pending.outdated);
    if (!status_.older_commit.empty()) warnings.push_back(status_.older_commit);
    if (!status_.newer_commit.empty())
      warnings.push_back("the configuration is at the newer commit " + status_.newer_commit +
                         ", which is not applied");
    for (std::string& text : warnings)
      status_.findings.push_back({.evidence = std::move(text), .severity = Health::warn});
  }

 private:
  void add(const char* slug, std::string subject, std::string evidence) {
    status_.findings.push_back(
        {.evidence = std::move(evidence), .subject = std::move(subject), .slug = slug});
  }
  void add_unexplained(const char* slug, const std::string& subject, std::string evidence) {
    if (!explained_.contains(subject)) add(slug, subject, std::move(evidence));
  }

  Status& status_;
  std::set<std::string> explained_;
};

}  // namespace

void add_own_findings(Status& status) {
  const auto of_checks = std::ssize(status.findings);
  StatusFindings own(status);
  own.add_nodes();
  std::ranges::rotate(status.findings, status.findings.begin() + of_checks);
  if (status.nobody_answers()) return;
  own.add_tables();
  own.add_differences();
  // Where something fails, what could not be inspected is mostly its consequence.
  const bool is_healthy = status.healthy();
  std::erase_if(status.findings, [&](const Finding& one) {
    return one.severity == Health::unknown && !is_healthy && one.subject != kDeploymentKind;
  });
}

}  // namespace kiln::survey
