#include "render/fleet_status.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "engine/observation/pending.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/readiness.h"
#include "render/certificates.h"
#include "render/line.h"
#include "render/plan_words.h"
#include "render/problem_list.h"
#include "render/style.h"
#include "render/table.h"
#include "survey/status.h"

namespace kiln::render {
namespace {

/// Collects everything that makes a status unhealthy, and then the warnings.
class FleetProblems {
 public:
  explicit FleetProblems(const survey::Status& status) : status_(status) {
    add_nodes();
    if (status.nobody_answers()) return;
    add_databases();
    add_health();
    add_certificates();
    add_differences();
    add_warnings();
  }

  [[nodiscard]] const ProblemList& list() const { return list_; }

 private:
  void problem(const char* topic, const std::string& subject, const std::string& text,
               const std::string& fix = "") {
    list_.add({.label = "problem: ",
               .tone = Tone::bad,
               .topic = topic,
               .subject = subject,
               .text = text,
               .fix = fix});
  }
  void warning(const char* topic, const std::string& subject, const std::string& text,
               const std::string& fix = "") {
    list_.add({.label = "warning: ",
               .tone = Tone::warn,
               .topic = topic,
               .subject = subject,
               .text = text,
               .fix = fix});
  }

  void add_nodes() {
    for (const survey::NodeStatus& node : status_.nodes) {
      if (node.reachable) continue;
      problem("hosts", node.name,
              "cannot be inspected: " + (node.problem.empty() ? "unreachable" : node.problem));
      uninspected_.insert(node.name);
    }
    for (const HostName& host : status_.pending.unseen)
      if (!uninspected_.contains(host)) problem("hosts", host, "cannot be inspected completely");
    for (const survey::NodeStatus& node : status_.nodes) {
      if (node.reachable && !node.problem.empty()) problem("nodes", node.name, node.problem);
      if (node.former) problem("nodes", node.name, "no longer configured, but not removed yet");
      for (const survey::ServiceStatus& service : node.services)
        if (node.reachable && !service.is_healthy())
          problem("services", node.name, "service " + service.name + " is " + service.state);
    }
  }

  void add_databases() {
    for (const survey::DatabaseClusterStatus& database : status_.databases) {
      if (!database.problem.empty() || database.leader.empty())
        problem("databases", database.name, database.problem.empty() ? "no leader" : database.problem);
      for (const survey::MemberStatus& member : database.members)
        if (!member.works)
          problem("databases", member.node,
                  fmt::format("member of {} has role {}, status {}", database.name, or_dash(member.role),
                              or_dash(member.status)));
    }
  }

  void add_health() {
    for (const Finding& trouble : status_.troubles)
      problem("health", trouble.resource.name == trouble.host ? trouble.host : trouble.resource.text(),
              trouble.text(), trouble.fix);
    for (const survey::ChassisStatus& chassis : status_.chassis)
      if (chassis.node.empty() && !chassis.external)
        problem("chassis", chassis.name, "the chassis matches no configured node", "run `kiln doctor`");
  }

  void add_certificates() {
    for (const survey::CertificateStatus& certificate : status_.certificates) {
      if (uninspected_.contains(certificate.node) ||
          (certificate.problem.empty() && certificate.days_left >= 0))
        continue;
      problem("certificates", host_text(certificate.node),
              "certificate " + certificate.name +
                  (certificate.problem.empty() ? " has expired" : ": " + certificate.problem));
    }
  }

  void add_differences() {
    const engine::Pending& pending = status_.pending;
    for (const std::string& error : pending.errors) problem("configuration", "", error);
    if (!pending.unknown.empty()) problem("differences", "", "unknown: " + engine::unknown_in_short(pending));
    if (!pending.waiting.empty()) problem("differences", "", "waiting: " + engine::waiting_in_short(pending));
    if (!pending.changes.empty())
      problem("changes", "", "`kiln plan` has " + engine::changes_in_short(pending));
  }

  void add_warnings() {
    for (const survey::NodeStatus& node : status_.nodes)
      for (const survey::ServiceStatus& service : node.services)
        if (node.reachable && !service.wanted && service.state != "stopped")
          warning("services", node.name,
                  "service " + service.name + " is " + service.state + ", but not configured");
    for (const survey::CertificateStatus& certificate : status_.certificates)
      if (certificate.problem.empty() && days_cell(certificate).tone == Tone::warn)
        warning("certificates", host_text(certificate.node),
                "certificate " + certificate.name + " expires soon");
    for (const survey::DatabaseClusterStatus& database : status_.databases)
      if (!database.next_schema.empty()) warning("upgrade", database.name, database.next_schema);
    for (const Readiness& node : status_.readiness)
      if (!node.why_not.empty()) warning("upgrade", node.node, node.why_not, node.next);
    for (const survey::BgpStatus& link : status_.bgp)
      if (!link.session.is_established() && !uninspected_.contains(link.node))
        warning(
            "BGP", link.node,
            "the BGP session " + link.session.label(link.interface) + " is " + or_dash(link.session.state));
    for (const survey::VipStatus& vip : status_.networks.vips)
      for (const auto& [backend, health] : vip.health)
        if (health == "offline") warning("load balancers", backend, "backend of " + vip.vip + " is offline");
    for (const Finding& one : status_.networks.warnings)
      warning("guests and VIPs", one.resource.text(), one.text(), one.fix);
    for (const std::string& unchecked : status_.networks.unchecked) warning("networks", "", unchecked);
    if (!status_.older_commit.empty()) warning("commits", "", status_.older_commit);
    if (!status_.newer_commit.empty())
      warning("commits", "",
              "the configuration is at the newer commit " + status_.newer_commit + ", which is not applied");
    for (const std::string& pause : status_.pauses) warning("pauses", "", pause);
  }

  const survey::Status& status_;
  std::set<HostName> uninspected_;
  ProblemList list_;
};

std::string node_totals(const std::vector<survey::NodeStatus>& nodes) {
  std::map<std::string, std::size_t> counts;
  for (const survey::NodeStatus& node : nodes)
    ++counts[!node.reachable    ? "unreachable"
             : node.former      ? "not configured"
             : node.maintenance ? "in maintenance"
                                : "up"];
  std::vector<std::string> parts;
  for (const char* state : {"up", "in maintenance", "not configured", "unreachable"})
    if (counts[state] > 0) parts.push_back(fmt::format("{} {}", counts[state], state));
  return fmt::format("{}: {}", nodes.size(), join(parts, ", "));
}

std::string version_totals(const std::vector<survey::NodeStatus>& nodes,
                           std::string survey::NodeStatus::* version) {
  std::map<std::string, std::size_t> counts;
  for (const survey::NodeStatus& node : nodes)
    if (!(node.*version).empty()) ++counts[node.*version];
  std::vector<std::string> parts;
  for (const auto& [name, count] : counts) parts.push_back(name + " on " + count_of(count, "node", "nodes"));
  return join(parts, ", ");
}

std::string database_totals(const survey::DatabaseClusterStatus& database) {
  std::int64_t lag = 0;
  for (const survey::MemberStatus& member : database.members) lag = std::max(lag, member.lag.value_or(0));
  return fmt::format("schema {}, {}, {}{}", or_dash(database.schema_version),
                     database.leader.empty() ? "no leader" : "leader " + database.leader,
                     count_of(database.members.size(), "member", "members"),
                     lag > 0 ? fmt::format(", lag up to {}", lag) : "");
}

std::string chassis_totals(const std::vector<survey::ChassisStatus>& all) {
  if (all.empty()) return "";
  std::size_t ports = 0;
  for (const survey::ChassisStatus& chassis : all) ports += static_cast<std::size_t>(chassis.ports);
  return fmt::format("{} registered, with {}", all.size(), count_of(ports, "port", "ports"));
}

std::string network_totals(const survey::Status& status) {
  std::set<std::string> routers;
  for (const survey::RouterStatus& router : status.networks.routers) routers.insert(router.name);
  std::vector<std::string> parts;
  const auto add = [&](std::size_t count, const char* one, const char* many) {
    if (count > 0) parts.push_back(count_of(count, one, many));
  };
  add(routers.size(), "router", "routers");
  add(status.networks.vips.size(), "virtual IP", "virtual IPs");
  add(status.networks.down_ports.size(), "port down", "ports down");
  add(status.beside.size(), "unmanaged object", "unmanaged objects");
  return join(parts, ", ");
}

std::string bgp_totals(const std::vector<survey::BgpStatus>& links) {
  if (links.empty()) return "";
  return fmt::format(
      "{} of {} established",
      std::ranges::count_if(links, [](const auto& link) { return link.session.is_established(); }),
      count_of(links.size(), "session", "sessions"));
}

std::string certificate_totals(const std::vector<survey::CertificateStatus>& certificates) {
  const survey::CertificateStatus* first = nullptr;
  std::size_t unread = 0;
  for (const survey::CertificateStatus& certificate : certificates) {
    if (certificate.subject.empty() && !certificate.problem.empty())
      ++unread;
    else if (first == nullptr || certificate.days_left < first->days_left)
      first = &certificate;
  }
  std::vector<std::string> parts;
  if (first != nullptr)
    parts.push_back(
        fmt::format("{} read, earliest expiry: {}", certificates.size() - unread, days_cell(*first).text));
  if (unread > 0) parts.push_back(fmt::format("{} unknown", unread));
  return join(parts, "; ");
}

}  // namespace

std::string fleet_status_text(const survey::Status& status, const Style& style) {
  std::string text = FleetProblems(status).list().text(style);
  if (!text.empty()) text += '\n';
  const auto add = [&](const std::string& name, const std::string& totals) {
    constexpr std::size_t kNameWidth = 16;
    if (!totals.empty()) text += hanging_at_most(1, pad(name, kNameWidth), totals, style);
  };
  add("Nodes", node_totals(status.nodes));
  if (!status.nobody_answers()) {
    add("OVN", version_totals(status.nodes, &survey::NodeStatus::ovn_version));
    add("Open vSwitch", version_totals(status.nodes, &survey::NodeStatus::ovs_version));
    for (const survey::DatabaseClusterStatus& database : status.databases)
      add(database.name, database_totals(database));
    add("Chassis", chassis_totals(status.chassis));
    add("Networks", network_totals(status));
    add("BGP", bgp_totals(status.bgp));
    add("Certificates", certificate_totals(status.certificates));
    add("Applied commit", status.commit);
  }
  return text + '\n' + style.paint(Tone::dim, "`kiln status -v` lists everything.") + '\n';
}

}  // namespace kiln::render
