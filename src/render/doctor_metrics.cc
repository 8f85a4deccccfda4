#include "render/doctor_metrics.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/seams.h"
#include "doctor/doctor.h"
#include "doctor/measurements.h"
#include "render/gauges.h"

namespace kiln::render {
namespace {

using doctor::Measurements;
using doctor::NodeMeasurements;

constexpr std::array<std::pair<Health, const char*>, 4> kVerdictLabels{{
    {Health::pass, "pass"},
    {Health::warn, "warn"},
    {Health::unknown, "unknown"},
    {Health::fail, "fail"},
}};

Gauges run_gauges(const DoctorRun& run, const std::string& cluster, bool completed) {
  Gauges gauges("kiln_doctor_", {{"cluster", cluster}, {"config", run.config}});
  gauges.begin("completed", "1 if the checks ran, 0 if doctor stopped before them.");
  gauges.add_flag(completed);
  gauges.begin("last_run_timestamp_seconds", "Unix time at which the run ended.");
  gauges.add_unix_time(run.ended);
  gauges.begin("duration_seconds", "Duration of the run.");
  gauges.add_seconds(std::chrono::duration_cast<Duration>(run.ended - run.started));
  return gauges;
}

void add_check_gauges(const doctor::Checkup& checkup, Gauges& gauges) {
  std::vector<const doctor::Examination*> checks;
  for (const auto* list : {&checkup.checks, &checkup.unlisted})
    for (const doctor::Examination& check : *list) checks.push_back(&check);
  const auto is_outside_maintenance = [&](const std::string& subject) {
    const auto node = checkup.measurements.nodes.find(subject);
    return node == checkup.measurements.nodes.end() || !node->second.in_maintenance;
  };
  gauges.begin("check_verdict", "1 for the verdict of the check, 0 for the other verdicts.");
  for (const doctor::Examination* check : checks)
    for (const auto& [verdict, label] : kVerdictLabels)
      gauges.add_flag(check->verdict() == verdict, {{"check", check->check}, {"verdict", label}});
  gauges.begin("check_findings",
               "Number of findings of the check, except those about a node in maintenance.");
  for (const doctor::Examination* check : checks)
    for (const auto& verdict : kVerdictLabels) {
      const auto counts = [&](const Finding& finding) {
        return finding.severity == verdict.first && is_outside_maintenance(finding.subject);
      };
      if (verdict.first != Health::pass)
        gauges.add(std::ranges::count_if(check->findings, counts),
                   {{"check", check->check}, {"verdict", verdict.second}});
    }
  gauges.begin("check_skipped_nodes", "Number of nodes that the verdict of the check does not cover.");
  for (const doctor::Examination* check : checks)
    gauges.add(std::ssize(check->unseen), {{"check", check->check}});
}

/// `field` is a number or a flag of NodeMeasurements, and may be optional.
template <typename Field>
void add_for_each_node(const Measurements& all, Field NodeMeasurements::* field, Gauges& gauges) {
  for (const auto& [name, node] : all.nodes)
    if (const std::optional<std::int64_t> value = node.*field) gauges.add(*value, {{"node", name}});
}

template <typename Field>
void add_for_each_member(const Measurements& all, Field doctor::MemberMeasurements::* field, Gauges& gauges) {
  for (const auto& [name, database] : all.databases)
    for (const auto& [node, member] : database.members)
      if (const std::optional<std::int64_t> value = member.*field)
        gauges.add(*value, {{"database", name}, {"node", node}});
}

void add_for_each_state(const doctor::StateCounts& counts, Gauges& gauges) {
  for (const auto& [state, count] : counts) gauges.add(count, {{"state", state}});
}

void add_node_gauges(const Measurements& all, Gauges& gauges) {
  gauges.begin("node_up", "1 if kiln can inspect the node.");
  add_for_each_node(all, &NodeMeasurements::reachable, gauges);
  gauges.begin("node_maintenance", "1 if the configuration puts the node in maintenance.");
  add_for_each_node(all, &NodeMeasurements::in_maintenance, gauges);
  gauges.begin("service_up", "1 if all daemons of the service that should run on the node do.");
  for (const auto& [name, node] : all.nodes)
    for (const auto& [service, up] : node.services_up)
      gauges.add_flag(up, {{"node", name}, {"service", service}});
}

void add_database_gauges(const Measurements& all, Gauges& gauges) {
  gauges.begin("raft_has_leader", "1 if a reachable member is the leader or follows one.");
  for (const auto& [name, database] : all.databases)
    gauges.add_flag(database.has_leader, {{"database", name}});
  gauges.begin("raft_term", "The RAFT term, which rises with each election.");
  for (const auto& [name, database] : all.databases)
    if (database.term) gauges.add(*database.term, {{"database", name}});
  gauges.begin("raft_member_up", "1 if the member is reachable and serves its database.");
  add_for_each_member(all, &doctor::MemberMeasurements::up, gauges);
  gauges.begin("raft_leader", "1 if the member is the leader.");
  add_for_each_member(all, &doctor::MemberMeasurements::leader, gauges);
  gauges.begin("raft_lag_entries", "Number of log entries by which the member lags behind the leader.");
  add_for_each_member(all, &doctor::MemberMeasurements::lag, gauges);
}

void add_daemon_gauges(const Measurements& all, Gauges& gauges) {
  gauges.begin("northd_up", "1 if ovn-northd is active or on standby.");
  add_for_each_node(all, &NodeMeasurements::northd_up, gauges);
  gauges.begin("northd_active", "1 if this ovn-northd is the active one.");
  add_for_each_node(all, &NodeMeasurements::northd_active, gauges);
  gauges.begin("northd_lag", "Number of nb_cfg increments that ovn-northd has not processed.");
  if (all.northd_lag) gauges.add(*all.northd_lag);
  gauges.begin("controller_connected", "1 if ovn-controller is connected to the southbound database.");
  add_for_each_node(all, &NodeMeasurements::controller_connected, gauges);
  gauges.begin("controller_lag", "Number of nb_cfg increments that ovn-controller has not processed.");
  add_for_each_node(all, &NodeMeasurements::controller_lag, gauges);
  gauges.begin("certificate_expiry_timestamp_seconds",
               "Unix time at which the certificate expires, as it is in the file or as it is served.");
  for (const auto& [key, expiry] : all.certificate_expiry)
    gauges.add_unix_time(
        expiry, {{"name", key.name}, {"node", key.node}, {"source", key.served ? "served" : "file"}});
}

void add_network_gauges(const Measurements& all, Gauges& gauges) {
  gauges.begin("gateways", "Number of managed gateway ports and gateway routers in the state.");
  add_for_each_state(all.gateways, gauges);
  gauges.begin("node_active_gateways", "Number of those gateways that are active on the node.");
  add_for_each_node(all, &NodeMeasurements::active_gateways, gauges);
  gauges.begin("vips", "Number of VIPs of managed load balancers and port forwards in the state.");
  add_for_each_state(all.vips, gauges);
  gauges.begin("backends", "Number of backends in the state, counted once for each VIP.");
  add_for_each_state(all.backends, gauges);
  gauges.begin("bgp_session_up", "1 if the BGP session is established.");
  for (const auto& [name, node] : all.nodes)
    for (const auto& [link, up] : node.bgp_sessions_up)
      gauges.add_flag(up, {{"interface", link.first}, {"node", name}, {"peer", link.second}});
  gauges.begin("bgp_advertised_routes", "Number of prefixes that the node advertises.");
  add_for_each_node(all, &NodeMeasurements::advertised_routes, gauges);
  gauges.begin("bgp_learned_routes", "Number of routes that the node has learned.");
  add_for_each_node(all, &NodeMeasurements::learned_routes, gauges);
}

}  // namespace

std::string doctor_metrics(const DoctorRun& run, const doctor::Checkup& checkup) {
  Gauges gauges = run_gauges(run, checkup.cluster, true);
  add_check_gauges(checkup, gauges);
  add_node_gauges(checkup.measurements, gauges);
  add_database_gauges(checkup.measurements, gauges);
  add_daemon_gauges(checkup.measurements, gauges);
  add_network_gauges(checkup.measurements, gauges);
  return gauges.text();
}

std::string incomplete_doctor_metrics(const DoctorRun& run) {
  return run_gauges(run, "", false).text();
}

}  // namespace kiln::render
