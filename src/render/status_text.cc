#include "render/status_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <utility>

#include "base/text.h"
#include "model/silence.h"
#include "render/certificates.h"
#include "render/fleet_status.h"
#include "render/line.h"
#include "render/network_status.h"
#include "render/plan_text.h"
#include "render/plan_words.h"
#include "render/problem_list.h"
#include "render/readiness.h"
#include "render/table.h"

namespace kiln::render {
namespace {

using survey::CertificateStatus;
using survey::ChassisStatus;
using survey::DatabaseClusterStatus;
using survey::MemberStatus;
using survey::NodeStatus;
using survey::ServiceStatus;

/// The heading, the table, and below it the problems that have no column, and what an upgrade waits for.
std::string section(const std::string& heading, const Table& table, const std::vector<std::string>& problems,
                    const Style& style, const std::string& upgrade = "") {
  if (table.empty() && problems.empty()) return "";
  std::string text = style.paint(Tone::strong, heading) + '\n';
  if (!table.empty()) text += table.text(style, 2);
  for (const std::string& problem : problems)
    text += hanging("  problem: ", one_line(problem), style, Tone::bad);
  if (!upgrade.empty()) text += hanging("  upgrade: ", one_line(upgrade), style, Tone::warn);
  return text + '\n';
}

std::string services_text(const NodeStatus& node) {
  std::vector<std::string> parts;
  for (const ServiceStatus& service : node.services) {
    if (!service.wanted && service.state == "stopped") continue;
    // What is stopped for maintenance is said by the node's state.
    const bool well = service.state == "running" || service.state == "maintenance";
    const std::string state = well ? "" : ' ' + service.state;
    parts.push_back(service.name + state + (service.wanted ? "" : " (not configured)"));
  }
  return or_dash(join(parts, ", "));
}

bool services_well(const NodeStatus& node) {
  return std::ranges::all_of(node.services, [](const ServiceStatus& service) {
    return service.wanted == (service.state == "running" || service.state == "maintenance");
  });
}

std::string nodes_text(const survey::Status& status, const Style& style) {
  Table table({"NODE", "ADDRESS", "STATE", "OVN", "OVS", "SERVICES"});
  std::map<HostName, std::string> silent;
  for (const NodeStatus& node : status.nodes) {
    const Table::Cell state = !node.reachable    ? Table::Cell("unreachable", Tone::bad)
                              : node.former      ? Table::Cell("not configured", Tone::warn)
                              : node.maintenance ? Table::Cell("maintenance", Tone::warn)
                                                 : Table::Cell("up", Tone::good);
    table.row({node.name,
               node.address,
               state,
               or_dash(node.ovn_version),
               or_dash(node.ovs_version),
               {services_text(node), services_well(node) ? Tone::plain : Tone::warn}});
    if (!node.problem.empty()) silent.emplace(node.name, node.problem);
  }
  std::vector<std::string> problems = told_together(silent);
  for (const NodeStatus& node : status.nodes)
    for (const ServiceStatus& service : node.services)
      if (node.reachable && !service.is_healthy())
        problems.push_back(node.name + ": service " + service.name + " is " + service.state);
  return section("Nodes", table, problems, style);
}

std::string databases_text(const survey::Status& status, const Style& style) {
  std::string text;
  for (const DatabaseClusterStatus& database : status.databases) {
    Table table({"MEMBER", "SERVER", "ROLE", "STATUS", "SCHEMA", "PACKAGE", "LAG"});
    for (const MemberStatus& member : database.members) {
      const bool well = member.role == "leader" || member.role == "follower";
      const bool behind = member.lag.value_or(0) > 0;
      const bool newer = member.expected_schema_version != member.schema_version;
      table.row({member.node,
                 or_dash(member.server_id.substr(0, 4)),
                 {or_dash(member.role), well ? Tone::plain : Tone::bad},
                 or_dash(member.status),
                 or_dash(member.schema_version),
                 {or_dash(member.expected_schema_version), newer ? Tone::warn : Tone::plain},
                 {(member.lag ? std::to_string(*member.lag) : "-") + (behind ? " behind" : ""),
                  behind ? Tone::warn : Tone::plain}});
    }
    std::vector<std::string> problems;
    if (!database.problem.empty()) problems.push_back(database.problem);
    const std::string leader = database.leader.empty() ? "no leader" : "leader " + database.leader;
    const std::string heading =
        fmt::format("{}  schema {}, {}, {}", database.name, or_dash(database.schema_version), leader,
                    count_of(database.members.size(), "member", "members"));
    text += section(heading, table, problems, style, database.next_schema);
  }
  if (!status.readiness.empty()) text += readiness_text(status.readiness, style) + '\n';
  return text;
}

std::string chassis_text(const survey::Status& status, const Style& style) {
  Table table({"CHASSIS", "NODE", "HOSTNAME", "ENCAP", "PORTS"});
  std::size_t strangers = 0;
  for (const ChassisStatus& chassis : status.chassis) {
    const bool is_stranger = chassis.node.empty() && !chassis.external;
    if (is_stranger) ++strangers;
    table.row({chassis.name,
               is_stranger ? Table::Cell("not configured", Tone::warn) : Table::Cell(or_dash(chassis.node)),
               or_dash(chassis.hostname), or_dash(join(chassis.encaps, ", ")),
               std::to_string(chassis.ports)});
  }
  std::vector<std::string> problems;
  if (strangers > 0)
    problems.push_back(count_of(strangers, "chassis matches", "chassis match") +
                       " no configured node, but the other chassis still keep tunnels to " +
                       (strangers == 1 ? "it" : "them") + "; `kiln doctor` shows the fix");
  return section("Chassis", table, problems, style);
}

std::string certificates_text(const survey::Status& status, const Style& style) {
  const auto is_silent = [&](const HostName& host) {  // which is told of the node
    const auto node = std::ranges::find(status.nodes, host, &NodeStatus::name);
    return node != status.nodes.end() && !node->reachable;
  };
  Table table({"CERTIFICATE", "NODE", "EXPIRES IN", "SUBJECT"});
  std::vector<std::string> problems;
  for (const CertificateStatus& certificate : status.certificates) {
    const bool unread = certificate.subject.empty() && !certificate.problem.empty();
    table.row({certificate.name, host_text(certificate.node),
               unread ? Table::Cell("unknown", Tone::bad) : days_cell(certificate),
               or_dash(certificate.subject)});
    if (!certificate.problem.empty() && !is_silent(certificate.node))
      problems.push_back(
          fmt::format("{} on {}: {}", certificate.name, host_text(certificate.node), certificate.problem));
  }
  return section("Certificates", table, problems, style);
}

std::string bgp_text(const survey::Status& status, const Style& style) {
  if (status.bgp.empty()) return "";
  Table sessions({"NODE", "INTERFACE", "PEER", "STATE", "SINCE", "BFD", "RECEIVED"});
  Table routes({"NODE", "AS", "ADVERTISED", "LEARNED", "ECMP"});
  std::string last;
  for (const auto& [node, interface, asn, session, vrf, configured_peer] : status.bgp) {
    sessions.row({node, interface, or_dash(session.peer),
                  Table::Cell(session.state, session.is_established() ? Tone::good : Tone::warn),
                  or_dash(session.since), or_dash(session.bfd), std::to_string(session.received)});
    if (std::exchange(last, node) != node)
      routes.row({node, or_dash(asn == 0 ? "" : std::to_string(asn)),
                  vrf ? std::to_string(vrf->advertised.size()) : "unknown",
                  vrf ? std::to_string(vrf->learned) : "unknown",
                  vrf ? std::to_string(vrf->multipath) : "unknown"});
  }
  return section("BGP sessions", sessions, {}, style) + section("BGP routes", routes, {}, style);
}

std::string networks_text(const survey::NetworkStatus& networks, const Style& style, bool verbose) {
  std::string text;
  for (NetworkTable& one : network_tables(networks, verbose)) {
    for (std::string& column : one.columns)
      for (char& letter : column) letter = static_cast<char>(std::toupper(letter));
    Table table(one.columns);
    for (const NetworkTable::Line& line : one.lines) {
      std::vector<Table::Cell> cells;
      for (const std::string& cell : line.cells)
        cells.emplace_back(one_line(cell), line.healthy ? Tone::plain : Tone::bad);
      table.row(std::move(cells));
    }
    text += section(one.heading, table, {}, style);
  }
  for (const Finding& warning : networks.warnings)
    text += hanging("warning: ", one_line(warning.text()), style, Tone::warn) +
            hanging("    fix: ", one_line(warning.fix), style) + '\n';
  for (const std::string& unchecked : networks.unchecked)
    text += hanging("warning: ", one_line(unchecked), style, Tone::warn) + '\n';
  return text;
}

/// Which commit runs, and whether the file at hand is older.
std::string commit_text(const survey::Status& status, const Style& style) {
  std::string text = status.commit.empty() ? "" : "last applied commit: " + status.commit + '\n';
  if (!status.older_commit.empty())
    text = hanging("warning: ", one_line(status.older_commit), style, Tone::warn);
  std::map<std::string, std::vector<HostName>> changed;
  for (const auto& [node, run] : status.applied)
    if (!run.commit.empty())
      changed["last changed " + run.at + " by " + run.by + ", commit " + run.commit].push_back(node);
  for (const auto& [run, nodes] : changed) text += hanging("  ", hosts_in_short(nodes) + ": " + run, style);
  if (!status.newer_commit.empty())
    text +=
        hanging("warning: ",
                "the configuration is at the newer commit " + status.newer_commit + ", which is not applied",
                style, Tone::warn);
  for (const std::string& pause : status.pauses)
    text += hanging("warning: ", one_line(pause), style, Tone::warn);
  return text.empty() ? text : text + '\n';
}

std::string pending_text(const engine::Pending& pending, const Style& style) {
  std::string text;
  for (const std::string& error : pending.errors)
    text += hanging("  error: ", one_line(error), style, Tone::bad);
  if (!pending.unknown.empty())
    text += hanging("  unknown: ", one_line(engine::unknown_in_short(pending)), style, Tone::warn);
  if (!pending.waiting.empty())
    text += hanging("  waiting: ", one_line(engine::waiting_in_short(pending)), style, Tone::warn);
  if (!pending.changes.empty()) text += hanging("  ", engine::changes_in_short(pending), style, Tone::warn);
  if (text.empty()) return text;
  return style.paint(Tone::strong, "Differences from the configuration (`kiln plan` shows the details)") +
         '\n' + text + '\n';
}

}  // namespace

std::string status_text(const survey::Status& status, const Style& style, bool verbose) {
  const bool summarises = !verbose && is_large_fleet(status.nodes.size());
  if (status.nobody_answers())
    return (summarises ? fleet_status_text(status, style) : nodes_text(status, style)) +
           style.paint(Tone::bad, status.cluster + ": no host is reachable, so the status is unknown") + '\n';
  const std::string text =
      summarises ? fleet_status_text(status, style)
                 : nodes_text(status, style) + databases_text(status, style) + chassis_text(status, style) +
                       networks_text(status.networks, style, verbose) + bgp_text(status, style) +
                       certificates_text(status, style) + troubles_text(status.troubles, style) +
                       pending_text(status.pending, style) + commit_text(status, style) +
                       beside_text(status.beside, style, verbose);
  if (!status.healthy())
    return text + style.paint(Tone::bad, status.cluster + ": unhealthy; see the problems above") + '\n';
  const std::size_t warnings = status.networks.warnings.size();
  std::string sentence = status.cluster + ": healthy";
  if (warnings > 0) sentence += ", but see " + count_of(warnings, "warning", "warnings") + " above";
  if (!status.pauses.empty()) sentence += "; paused resources were not compared";
  if (!status.networks.unchecked.empty()) sentence += "; some parts were not checked";
  return text + style.paint(warnings > 0 ? Tone::warn : Tone::good, sentence) + '\n';
}

}  // namespace kiln::render
