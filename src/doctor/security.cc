#include <algorithm>
#include <cstddef>
#include <string>
#include <variant>
#include <vector>

#include "doctor/checks.h"
#include "model/certified.h"
#include "resources/bgp/bgp.h"
#include "survey/status_parts.h"

// The checks `tls` and `rbac` of `kiln doctor`. Established sessions survive a bad certificate, so only a new
// connection shows whether a restarted daemon would get back in.

namespace kiln::doctor {
namespace {

bool is_serving(const Facts& facts, const HostName& central, Database database) {
  const auto* raft = facts.seen<RaftSeen>(central, RaftLook{database});
  return raft && raft->works();
}

/// The check `ports` reports closed ports; a handshake there would only wait for its timeout.
bool reaches_ports(const Facts& facts, const HostName& from, const NodeSpec& central) {
  if (from == central.name) return true;
  for (auto at = facts.all().lower_bound({from, PortsLook{central.address, {}}}); at != facts.all().end();
       ++at) {
    const auto* look = std::get_if<PortsLook>(&at->first.look);
    if (at->first.host != from || !look || look->address != central.address) break;
    const auto* closed = facts.seen<TextSeen>(from, *look);
    if (closed && closed->text.empty() &&
        std::ranges::count(look->ports, client_port(Database::southbound)) > 0)
      return true;
  }
  return false;
}

void add_handshakes(const resources::Placement& placement, const Desired& desired, const Facts& facts,
                    const NodeSpec& node, std::vector<Probe>& probes) {
  const int southbound = client_port(Database::southbound);
  for (const std::string& holder : survey::certified_daemons(desired, placement, facts, node.name)) {
    if (!facts.seen(node.name, survey::certificate_look(holder)))
      continue;  // the check `certificates` reports it
    if (holder == kNorthboundName || holder == kSouthboundName) {
      // A member is both server and client of its peers; a connection to itself tests both.
      const Database database = holder == kNorthboundName ? Database::northbound : Database::southbound;
      if (is_serving(facts, node.name, database))
        probes.push_back({node.name, HandshakeLook{node.address, client_port(database), holder}});
      continue;
    }
    for (const std::string& external : desired.cluster.central_ips)
      probes.push_back({node.name, HandshakeLook{external, southbound, holder}});
    for (const HostName& name : placement.centrals) {
      const NodeSpec& central = desired.nodes.at(name);
      if (!is_serving(facts, name, Database::southbound) || !reaches_ports(facts, node.name, central))
        continue;
      probes.push_back({node.name, HandshakeLook{central.address, southbound, holder}});
      break;
    }
  }
}

RowsLook tls_settings_look(Database database) {
  return {database, "SSL", {"ssl_ciphers", "ssl_protocols"}};
}

/// The servers read these columns, although kiln creates no such row. Returns "" if none is set.
std::string tls_restrictions(const Facts& facts, int port) {
  const Database database =
      port == client_port(Database::northbound) ? Database::northbound : Database::southbound;
  const RowsLook look = tls_settings_look(database);
  std::string text;
  if (const auto* rows = facts.seen<RowsSeen>(kCluster, look))
    for (const auto& [uuid, row] : rows->rows())
      for (const std::string& name : look.columns)
        if (!text_in(row, name).empty())
          text += "; the SSL row of " + std::string(schema_name(database)) + " has " + name + '=' +
                  text_in(row, name);
  return text;
}

}  // namespace

std::vector<Probe> doctor_handshake_probes(const Desired& desired, const Facts& facts) {
  std::vector<std::string> unplaced;  // the check `hosts` reports unreachable nodes
  const resources::Placement placement = resources::place(desired, facts, unplaced);
  std::vector<Probe> probes;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (node->stays()) add_handshakes(placement, desired, facts, *node, probes);
  if (!probes.empty() && !desired.has_external_databases())
    for (const Database database : kClustered) probes.push_back({kCluster, tls_settings_look(database)});
  return probes;
}

void judge_tls(const Patient& patient, Examination& found) {
  std::size_t succeeded = 0;
  for (const NodeSpec* node : patient.desired().nodes_in_file_order())
    note_unknown(patient, node->name, HostLook{}, found);
  for (const auto& [probe, fact] : patient.facts().all()) {
    const auto* look = std::get_if<HandshakeLook>(&probe.look);
    if (!look) continue;
    // External servers may be down as long as one of them answers.
    const bool one_answers =
        std::ranges::any_of(patient.desired().cluster.central_ips, [&](const std::string& ip) {
          return patient.facts().seen(probe.host, HandshakeLook{ip, look->port, look->holder}) != nullptr;
        });
    if (!one_answers && note_unknown(patient, probe.host, *look, found)) continue;
    const auto* seen = patient.facts().seen<TextSeen>(probe.host, *look);
    if (!seen) continue;  // the checks `works` and `certificates` report a server that does not listen
    if (seen->text.empty())
      ++succeeded;
    else if (const std::string set = tls_restrictions(patient.facts(), look->port);
             !set.empty() && !seen->text.contains("certificate"))
      found.fail(probe.host, "a new " + describe(probe.look) + " fails: " + seen->text + set,
                 "correct that row; the servers keep its values if you only delete it");
    else
      found.fail(probe.host, "a new " + describe(probe.look) + " fails: " + seen->text,
                 "do not restart any daemon, because it may fail to reconnect. If `kiln plan` shows changes, "
                 "apply them; otherwise run `kiln certs reissue all`. If the connection still fails, replace "
                 "the CA with `kiln ca rotate`");
  }
  found.passed = succeeded == 0 ? "no database server is available for a test connection"
                                : std::to_string(succeeded) + " new TLS connections succeeded";
}

void judge_rbac(const Patient& patient, Examination& found) {
  const Desired& desired = patient.desired();
  for (const NodeSpec* node : desired.nodes_in_file_order())
    note_unknown(patient, node->name, HostLook{}, found);
  if (uses_rbac(patient.context)) {
    found.passed = "on: each chassis can change only its own southbound rows";
    return;
  }
  found.passed = "off";
  found.notes.push_back(
      "RBAC is off, so any chassis can change or delete the southbound rows of other chassis; " +
      (desired.central.rbac ? resources::why_no_rbac(desired, patient.placement().centrals, patient.facts())
                            : "to turn it on, set `rbac = \"auto\"` in [central]"));
}

}  // namespace kiln::doctor
