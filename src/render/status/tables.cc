#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "render/certificates.h"
#include "render/plan/words.h"
#include "render/readiness.h"
#include "render/status/status_document.h"
#include "render/table.h"

namespace kiln::render {
namespace {

using TableRows = std::vector<std::vector<Table::Cell>>;

Table::Cell cell_of(std::string text, bool is_good, Tone otherwise = Tone::bad) {
  return {std::move(text), is_good ? Tone::plain : otherwise};
}

Table::Cell services_cell(const survey::NodeStatus& node) {
  std::vector<std::string> parts;
  bool is_good = true;
  for (const survey::ServiceStatus& service : node.services) {
    if (!service.wanted && service.state == "stopped") continue;
    // The node's state says what is stopped for maintenance.
    const bool runs = service.state == "running" || service.state == "maintenance";
    parts.push_back(service.name + (runs ? "" : ' ' + service.state) +
                    (service.wanted ? "" : " (not configured)"));
    is_good = is_good && runs == service.wanted;
  }
  return cell_of(or_dash(join(parts, ", ")), is_good, Tone::warn);
}

class StatusTables {
 public:
  StatusTables(const survey::Status& status, bool all) : status_(status), all_(all) {}

  std::vector<Section> build() && {
    TableRows rows;
    for (const survey::NodeStatus& node : status_.nodes)
      rows.push_back({node.name, node.address, node_state(node), or_dash(node.ovn_version),
                      or_dash(node.ovs_version), services_cell(node)});
    add("Nodes", {"node", "address", "state", "OVN", "OVS", "services"}, std::move(rows));
    if (status_.nobody_answers()) return std::move(sections_);
    for (const survey::DatabaseClusterStatus& database : status_.databases) add_database(database);
    sections_.push_back(readiness_section(status_.readiness));
    add_chassis();
    add_routers();
    add_vips();
    add_bgp();
    add_certificates();
    return std::move(sections_);
  }

 private:
  void add(std::string title, std::vector<std::string> headings, TableRows rows) {
    Table table(std::move(headings));
    for (std::vector<Table::Cell>& row : rows) table.row(std::move(row));
    sections_.push_back(
        {.title = std::move(title), .blocks = {std::move(table)}, .text_title = TextTitle::bare});
  }

  /// For a table that grows with the logical networks.
  void add_shortened(std::string title, std::vector<std::string> headings, TableRows rows) {
    constexpr std::ptrdiff_t kMostRows = 20;
    if (!all_ && std::ssize(rows) > kMostRows) {
      title += fmt::format(" ({} of {}; `kiln status -v` lists all)", kMostRows, rows.size());
      rows.erase(rows.begin() + kMostRows, rows.end());
    }
    add(std::move(title), std::move(headings), std::move(rows));
  }

  std::string listed(const std::vector<std::string>& names) const {
    return or_dash(all_ ? join(names, ", ") : names_in_short(names));
  }

  void add_database(const survey::DatabaseClusterStatus& database) {
    TableRows rows;
    for (const survey::MemberStatus& member : database.members) {
      const bool is_behind = member.lag.value_or(0) > 0;
      rows.push_back({member.node, or_dash(member.server_id.substr(0, 4)),
                      cell_of(or_dash(member.role), member.works), or_dash(member.status),
                      or_dash(member.schema_version),
                      cell_of(or_dash(member.expected_schema_version),
                              member.expected_schema_version == member.schema_version ||
                                  member.expected_schema_version.empty(),
                              Tone::warn),
                      cell_of((member.lag ? std::to_string(*member.lag) : "-") + (is_behind ? " behind" : ""),
                              !is_behind, Tone::warn)});
    }
    add(database.name + ' ' + database_summary(database),
        {"member", "server", "role", "status", "schema", "package", "lag"}, std::move(rows));
    if (!database.next_schema.empty())
      sections_.back().blocks.emplace_back(
          List{{{.label = "upgrade: ", .text = database.next_schema, .tone = Tone::warn}}});
  }

  void add_chassis() {
    TableRows rows;
    for (const survey::ChassisStatus& chassis : status_.chassis)
      rows.push_back(
          {chassis.name,
           chassis.is_stranger() ? Table::Cell("not configured", Tone::warn) : or_dash(chassis.node),
           or_dash(chassis.hostname), or_dash(join(chassis.encaps, ", ")), std::to_string(chassis.ports)});
    add("Chassis", {"chassis", "node", "hostname", "encap", "ports"}, std::move(rows));
  }

  void add_routers() {
    TableRows rows;
    for (const survey::RouterStatus& router : status_.networks.routers) {
      const std::string active = router.chassis.empty() ? "none (" + router.state + ')' : router.chassis;
      rows.push_back({router.name, or_dash(router.port),
                      cell_of(router.state == "unknown" ? "unknown" : active, router.state != "unbound"),
                      listed(router.candidates)});
    }
    add_shortened("Routers", {"router", "gateway port", "active gateway", "candidates"}, std::move(rows));
  }

  void add_vips() {
    TableRows vips;
    TableRows backends;
    for (const survey::VipStatus& vip : status_.networks.vips) {
      vips.push_back(
          {vip.vip, vip.protocol, vip.load_balancer, listed(vip.backends), listed(vip.attached_to)});
      for (const auto& [backend, health] : vip.health)
        backends.push_back({backend, vip.vip, cell_of(health, health != "offline")});
    }
    // A shortened table still shows those that are not online.
    std::ranges::stable_partition(backends, [](const auto& row) { return row.back().text != "online"; });
    add_shortened("Virtual IPs", {"VIP", "protocol", "load balancer", "backends", "attached to"},
                  std::move(vips));
    add_shortened("Health of backends", {"backend", "VIP", "health"}, std::move(backends));
    TableRows ports;
    for (const survey::DownPort& port : status_.networks.down_ports)
      ports.push_back({cell_of(port.name, port.workload.empty()),
                       port.workload.empty() ? "-" : port.workload + " on " + port.node,
                       or_dash(port.place.text())});
    add_shortened("Ports that are down", {"port", "workload", "defined at"}, std::move(ports));
  }

  void add_bgp() {
    TableRows sessions;
    TableRows routes;
    for (const auto& [node, interface, asn, session, vrf, configured_peer] : status_.bgp) {
      sessions.push_back({node,
                          interface,
                          or_dash(session.peer),
                          {session.state, session.is_established() ? Tone::good : Tone::warn},
                          or_dash(session.since),
                          or_dash(session.bfd),
                          std::to_string(session.received)});
      if (routes.empty() || routes.back().front().text != node)
        routes.push_back({node, or_dash(asn == 0 ? "" : std::to_string(asn)),
                          vrf ? std::to_string(vrf->advertised.size()) : "unknown",
                          vrf ? std::to_string(vrf->learned) : "unknown",
                          vrf ? std::to_string(vrf->multipath) : "unknown"});
    }
    add("BGP sessions", {"node", "interface", "peer", "state", "since", "BFD", "received"},
        std::move(sessions));
    add("BGP routes", {"node", "AS", "advertised", "learned", "ECMP"}, std::move(routes));
  }

  void add_certificates() {
    TableRows rows;
    for (const survey::CertificateStatus& one : status_.certificates)
      rows.push_back(
          {one.name, host_text(one.node),
           one.subject.empty() && !one.problem.empty() ? Table::Cell("unknown", Tone::bad) : days_cell(one),
           or_dash(one.subject)});
    add("Certificates", {"certificate", "node", "expires in", "subject"}, std::move(rows));
  }

  const survey::Status& status_;
  bool all_;
  std::vector<Section> sections_;
};

}  // namespace

std::string database_summary(const survey::DatabaseClusterStatus& database) {
  return fmt::format("schema {}, {}, {}", or_dash(database.schema_version),
                     database.leader.empty() ? "no leader" : "leader " + database.leader,
                     count_of(database.members.size(), "member", "members"));
}

Table::Cell node_state(const survey::NodeStatus& node) {
  if (!node.reachable) return {"unreachable", Tone::bad};
  if (node.former || node.maintenance) return {node.former ? "not configured" : "maintenance", Tone::warn};
  return {"up", Tone::good};
}

std::vector<Section> status_tables(const survey::Status& status, bool all) {
  return StatusTables(status, all).build();
}

}  // namespace kiln::render
