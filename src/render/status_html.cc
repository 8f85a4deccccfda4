#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "render/html.h"
#include "render/html_page.h"
#include "render/network_status.h"
#include "render/picture.h"
#include "render/picture_html.h"
#include "render/plan_words.h"
#include "render/ports_html.h"

namespace kiln::render {
namespace {

void add_node_problems(const survey::NodeStatus& node, HtmlProblems& list) {
  if (!node.reachable) {
    list.problem(node.name + " is unreachable" + (node.problem.empty() ? "" : ": " + node.problem));
    return;
  }
  if (!node.problem.empty()) list.problem(node.name + ": " + node.problem);
  if (node.former) list.problem(node.name + " is in the deployment but not in the configuration");
  for (const survey::ServiceStatus& service : node.services)
    if (service.wanted && service.state != "running" && service.state != "maintenance")
      list.problem(fmt::format("{}: the {} service is {}", node.name, service.name, service.state));
}

std::string certificate_name(const survey::CertificateStatus& certificate) {
  return certificate.name == "authority" ? "CA" : certificate.name;
}

/// Lists every finding that makes the status unhealthy. An unreachable node is listed once, not again for
/// its members and certificates.
std::string status_problems_html(const survey::Status& status) {
  const auto is_unreachable = [&](const std::string& name) {
    return std::ranges::any_of(
        status.nodes, [&](const survey::NodeStatus& node) { return node.name == name && !node.reachable; });
  };
  HtmlProblems list;
  for (const survey::NodeStatus& node : status.nodes) add_node_problems(node, list);
  for (const survey::DatabaseClusterStatus& database : status.databases) {
    if (!database.problem.empty())
      list.problem(database.name + ": " + database.problem);
    else if (database.leader.empty())
      list.problem(database.name + " has no leader");
    for (const survey::MemberStatus& member : database.members)
      if (!member.works && !is_unreachable(member.node))
        list.problem(fmt::format("{} on {} is unhealthy: {}", database.name, member.node,
                                 member.status.empty() ? member.role : member.role + ", " + member.status));
  }
  for (const survey::ChassisStatus& chassis : status.chassis)
    if (chassis.node.empty() && !chassis.external)
      list.problem("chassis " + chassis.name + " is not a node of the configuration");
  for (const survey::CertificateStatus& one : status.certificates)
    if ((!one.problem.empty() || one.days_left < 0) && !is_unreachable(one.node))
      list.problem(fmt::format("{} certificate on {}: {}", certificate_name(one), host_text(one.node),
                               one.problem.empty() ? "expired" : one.problem));
  list.add(status.troubles);
  for (const std::string& error : status.pending.errors) list.problem(error);
  for (const std::string& pause : status.pauses) list.warning("warning:", pause);
  for (const Finding& warning : status.networks.warnings)
    list.warning("warning:", warning.text() + "; fix: " + warning.fix);
  for (const std::string& unchecked : status.networks.unchecked) list.warning("unknown:", unchecked);
  list.warning("warning:", status.older_commit);
  list.warning("unknown:", engine::unknown_in_short(status.pending));
  list.warning("waiting:", engine::waiting_in_short(status.pending));
  return list.html();
}

/// A status knows which resources would change, but not their attributes.
std::string pending_changes_html(const engine::Pending& pending) {
  std::map<int, std::string> by_risk;
  for (const auto& [id, verb] : pending.verbs)
    by_risk[risk_rank(verb)] += element("li", change_title_html(verb, id));
  if (by_risk.empty()) return "";
  std::string items;
  for (const auto& [rank, changes] : by_risk) items += changes;
  return scrolled(element("ul", items)) + element("p", message_html("Run `kiln plan` to see the details."));
}

}  // namespace

void add_status(const survey::Status& status, Page& page) {
  std::string rows;
  for (const survey::NodeStatus& node : status.nodes) {
    std::vector<std::string> states;
    for (const survey::ServiceStatus& service : node.services)
      if (service.wanted) states.push_back(service.name + ' ' + service.state);
    if (!node.problem.empty()) states.push_back(node.problem);
    const auto applied = status.applied.find(node.name);
    rows += table_row(
        {node.name, node.address, node.ovn_version, node.ovs_version, join(states, ", "),
         applied == status.applied.end() ? "" : applied->second.commit + " by " + applied->second.by},
        node.reachable && node.problem.empty());
  }
  page.add("Nodes", html_table({"node", "address", "OVN", "OVS", "services", "last changed"},
                               std::exchange(rows, {})));
  for (const survey::DatabaseClusterStatus& database : status.databases) {
    if (!database.problem.empty()) rows += table_row({database.name, "", database.problem, "", ""}, false);
    for (const survey::MemberStatus& member : database.members)
      rows += table_row({database.name, member.node, member.role, member.schema_version,
                         member.lag ? std::to_string(*member.lag) : "unknown"},
                        member.works);
  }
  page.add("Databases", html_table({"database", "node", "role", "schema", "lag"}, std::exchange(rows, {})));
  for (const survey::ChassisStatus& chassis : status.chassis)
    rows += table_row(
        {chassis.name + (chassis.node.empty() && !chassis.external ? " (not in the configuration)" : ""),
         join(chassis.encaps, ", "), std::to_string(chassis.ports)},
        !chassis.node.empty() || chassis.external);
  page.add("Chassis", html_table({"chassis", "encaps", "ports"}, std::exchange(rows, {})));
  for (const NetworkTable& table : network_tables(status.networks, true)) {
    for (const NetworkTable::Line& line : table.lines) rows += table_row(line.cells, line.healthy);
    page.add(table.heading, html_table(table.columns, std::exchange(rows, {})));
  }
  for (const survey::BgpStatus& link : status.bgp)
    rows += table_row({link.node, link.interface, link.session.peer, link.session.state, link.session.since},
                      link.asn == 0 || link.session.is_established());
  page.add("BGP", html_table({"node", "interface", "peer", "state", "since"}, std::exchange(rows, {})));
  for (const survey::CertificateStatus& one : status.certificates)
    rows += table_row({host_text(one.node), certificate_name(one),
                       one.problem.empty() ? std::to_string(one.days_left) : one.problem},
                      one.problem.empty() && one.days_left >= 0);
  page.add("Certificates", html_table({"node", "certificate", "days left"}, rows));
}

std::string status_html(const survey::Status& status, const Desired& desired, const std::string& made_at,
                        const std::string& reachability, const std::vector<survey::ListedPort>& ports,
                        const Graphviz& graphviz) {
  Page page;
  page.add("Problems", status_problems_html(status));
  page.add("Pending changes", pending_changes_html(status.pending));
  page.add("Reachability", reachability);
  page.add("Picture", picture_html(make_picture(desired, &status, nullptr), graphviz));
  add_ports(ports, page);
  add_status(status, page);
  return page.text(status.cluster, status.healthy() ? "healthy" : "needs attention",
                   status.healthy() ? "good" : "bad",
                   "Inspected " + made_at +
                       (status.commit.empty() ? "." : ". Last applied commit: " + status.commit + '.'));
}

}  // namespace kiln::render
