#include "render/status/summary.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/text.h"
#include "model/finding.h"
#include "model/readiness.h"
#include "render/certificates.h"
#include "render/line.h"
#include "render/problem_list.h"
#include "render/status/status_document.h"
#include "render/style.h"
#include "render/table.h"
#include "survey/status.h"

namespace kiln::render {
namespace {

/// The findings, and then the warnings that only the tables show.
ProblemList summary_list(const survey::Status& status) {
  ProblemList list;
  for (const bool fails : {true, false})
    for (const Finding& one : status.findings)
      if ((one.severity == Health::fail) == fails)
        list.add({fails ? "problem: " : "warning: ", fails ? Tone::bad : Tone::warn, one.slug,
                  one.resource.name == one.host && !one.host.empty() ? one.host : subject_text(one),
                  one.text(), one.fix});
  if (status.nobody_answers()) return list;
  const auto warn = [&](const char* topic, const std::string& subject, const std::string& text,
                        const std::string& fix = "") {
    list.add({"warning: ", Tone::warn, topic, subject, text, fix});
  };
  for (const survey::DatabaseClusterStatus& database : status.databases)
    if (!database.next_schema.empty()) warn("upgrade", database.name, database.next_schema);
  for (const Readiness& node : status.readiness)
    if (!node.why_not.empty()) warn("upgrade", node.node, node.why_not, node.next);
  for (const survey::BgpStatus& link : status.bgp)
    if (!link.session.is_established() && link.vrf)
      warn("BGP", link.node,
           "the BGP session " + link.session.label(link.interface) + " is " + or_dash(link.session.state));
  for (const survey::VipStatus& vip : status.networks.vips)
    for (const auto& [backend, health] : vip.health)
      if (health == "offline") warn("load balancers", backend, "backend of " + vip.vip + " is offline");
  return list;
}

std::string node_totals(const std::vector<survey::NodeStatus>& nodes) {
  std::map<std::string, std::size_t> counts;
  for (const survey::NodeStatus& node : nodes) ++counts[node_state(node).text];
  std::vector<std::string> parts;
  for (const std::string state : {"up", "maintenance", "not configured", "unreachable"})
    if (counts[state] > 0)
      parts.push_back(fmt::format("{} {}{}", counts[state], state == "maintenance" ? "in " : "", state));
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
  return database_summary(database) + (lag > 0 ? fmt::format(", lag up to {}", lag) : "");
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

std::string status_summary(const survey::Status& status, const Style& style) {
  std::string text = summary_list(status).text(style);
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
