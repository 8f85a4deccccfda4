#include "doctor/measurements.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/seams.h"
#include "base/text.h"
#include "doctor/checks.h"
#include "engine/observation/pending.h"
#include "health/chassis_doubts.h"
#include "health/live_network.h"
#include "health/live_vips.h"
#include "health/works.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/service.h"
#include "model/spec.h"
#include "pki/certificate.h"
#include "resources/context.h"
#include "resources/daemon_status.h"
#include "resources/services.h"
#include "survey/status.h"
#include "survey/status_parts.h"

namespace kiln::doctor {
namespace {

void measure_northd(const Facts& facts, const HostName& name, NodeMeasurements& node) {
  const auto* seen = facts.seen<TextSeen>(name, resources::northd_status_look());
  const std::string status = seen == nullptr ? "" : resources::northd_status(*seen);
  node.northd_up = status == "active" || status == "standby";
  node.northd_active = status == "active";
}

void measure_controller(const Facts& facts, const HostName& name, NodeMeasurements& node) {
  const auto* seen = facts.seen<TextSeen>(name, resources::connection_status_look());
  node.controller_connected = seen != nullptr && trim(seen->text) == "connected";
  const auto* global = facts.seen<RowsSeen>(kCluster, health::southbound_sequence_look());
  const auto* chassis = facts.seen<RowsSeen>(kCluster, health::chassis_sequence_look());
  if (global == nullptr || chassis == nullptr) return;
  if (const std::optional<std::int64_t> reached = health::reached_by(*chassis, name))
    node.controller_lag = std::max<std::int64_t>(0, health::sequence_of(global, "nb_cfg") - *reached);
}

void measure_nodes(const resources::Context& context, Measurements& all) {
  for (const survey::NodeStatus& status :
       survey::nodes_of(context.desired, context.placement, context.facts)) {
    NodeMeasurements& node = all.nodes[status.name];
    node.reachable = status.reachable;
    node.in_maintenance = status.maintenance;
    if (!status.reachable || !context.desired.nodes.at(status.name).stays()) continue;
    for (const survey::ServiceStatus& service : status.services)
      if (service.wanted) node.services_up[service.name] = service.is_healthy();
    if (node.services_up.contains("central")) measure_northd(context.facts, status.name, node);
    if (node.services_up.contains("chassis")) measure_controller(context.facts, status.name, node);
  }
}

void measure_bgp(const resources::Context& context, Measurements& all) {
  for (const survey::BgpStatus& link : survey::bgp_of(context.desired, context.facts)) {
    NodeMeasurements& node = all.nodes[link.node];
    if (!node.reachable) continue;
    // kiln cannot read the sessions of a daemon that it does not manage.
    if (context.desired.nodes.at(link.node).bgp.daemon != "none")
      node.bgp_sessions_up[{link.interface, link.configured_peer}] = link.session.is_established();
    if (!link.vrf) continue;
    node.advertised_routes = static_cast<std::int64_t>(link.vrf->advertised.size());
    node.learned_routes = link.vrf->learned;
  }
}

DatabaseMeasurements measure_database(const survey::DatabaseClusterStatus& status, const Facts& facts) {
  const Database database =
      status.name == schema_name(Database::northbound) ? Database::northbound : Database::southbound;
  DatabaseMeasurements measured;
  measured.has_leader = !status.leader.empty();
  for (const survey::MemberStatus& member : status.members) {
    const auto* raft = facts.seen<RaftSeen>(member.node, RaftLook{database});
    measured.members[member.node] = {
        .up = member.works,
        .leader = member.role == "unknown" ? std::nullopt : std::optional(member.role == "leader"),
        .lag = member.lag};
    if (raft == nullptr) continue;
    // A leader that SSH cannot reach is still known to its followers.
    measured.has_leader = measured.has_leader || raft->works();
    measured.term = std::max(measured.term.value_or(0), raft->term);
  }
  return measured;
}

void measure_databases(const resources::Context& context, Measurements& all) {
  const Desired& desired = context.desired;
  const Facts& facts = context.facts;
  // Without any node, a database without a leader looks like a broken SSH key.
  if (!desired.connects_directly() && engine::nobody_answers(desired, facts)) return;
  for (const survey::DatabaseClusterStatus& status :
       desired.connects_directly() ? survey::external_databases(desired, facts)
                                   : survey::databases_of(desired, context.placement, facts))
    all.databases[status.name] = measure_database(status, facts);
  if (const auto* global = facts.seen<RowsSeen>(kCluster, health::northbound_sequence_look());
      global != nullptr && !health::never_had_northd(facts))
    all.northd_lag = std::max<std::int64_t>(
        0, health::sequence_of(global, "nb_cfg") - health::sequence_of(global, "sb_cfg"));
}

void measure_certificates(const resources::Context& context, TimePoint now, Measurements& all) {
  for (const survey::CertificateStatus& file : survey::certificates_of(context, now))
    if (file.problem.empty()) all.certificate_expiry[{file.node, file.name, false}] = file.not_after;
  for (const auto& [name, node] : context.desired.nodes)
    for (const DaemonKind* daemon : resources::daemons_on(context.desired, context.placement, name)) {
      if (daemon->ports.empty()) continue;
      const auto* seen = context.facts.seen<CertificateSeen>(
          name, resources::served_certificate_look(context.desired, node, *daemon));
      if (seen == nullptr) continue;
      if (const auto served = pki::read_certificate(seen->pem))
        all.certificate_expiry[{name, daemon->certificate, true}] = served->not_after;
    }
}

std::string gateway_state(const resources::Context& context, const health::LiveGateway& gateway,
                          TimePoint now) {
  const auto in_maintenance = [&](const std::string& chassis) {
    const auto node = context.desired.nodes.find(chassis);
    return node != context.desired.nodes.end() && node->second.drained();
  };
  const std::string chassis = gateway.active.value_or("");
  const bool is_bound = std::ranges::count(gateway.candidates, chassis) > 0;
  // OVN keeps the binding of a host that has died.
  if (is_bound && health::doubt_about_chassis(context, chassis, now).empty()) return "active";
  if (!gateway.candidates.empty() && std::ranges::all_of(gateway.candidates, in_maintenance))
    return "maintenance";
  return is_bound || !gateway.active ? "unknown" : "unbound";
}

void measure_gateways(const resources::Context& context, TimePoint now, Measurements& all) {
  if (context.desired.mode() == Mode::sandbox) return;  // it has none of the configured chassis
  for (const health::LiveGateway& gateway : health::live_gateways(context)) {
    if (gateway.spec == nullptr && gateway.of_provider == nullptr) continue;
    if (all.gateways.empty())
      all.gateways = {{"active", 0}, {"maintenance", 0}, {"unbound", 0}, {"unknown", 0}};
    const std::string state = gateway_state(context, gateway, now);
    ++all.gateways.at(state);
    for (const std::string& chassis : gateway.candidates)
      if (const auto node = all.nodes.find(chassis);
          node != all.nodes.end() && node->second.reachable && gateway.active)
        node->second.active_gateways =
            node->second.active_gateways.value_or(0) + (gateway.active == chassis ? 1 : 0);
  }
}

const char* backend_state(const health::LiveVip& vip, const health::LiveBackend& backend) {
  switch (backend.state) {
    case health::LiveBackend::State::online:
      return "online";
    case health::LiveBackend::State::offline:
      return "offline";
    case health::LiveBackend::State::down:
      return "down";
    case health::LiveBackend::State::untested:
      return vip.has_health_check ? "unknown" : "unchecked";
    case health::LiveBackend::State::doubtful:
      break;
  }
  return "unknown";
}

void measure_load_balancers(const resources::Context& context, TimePoint now, Measurements& all) {
  const std::vector<health::LiveVip> vips = health::live_vips(context, now);
  if (vips.empty()) return;
  all.vips = {{"down", 0}, {"unknown", 0}, {"up", 0}};
  all.backends = {{"down", 0}, {"offline", 0}, {"online", 0}, {"unchecked", 0}, {"unknown", 0}};
  for (const health::LiveVip& vip : vips) {
    StateCounts own;
    for (const health::LiveBackend& backend : vip.backends) ++own[backend_state(vip, backend)];
    for (const auto& [state, count] : own) all.backends.at(state) += count;
    const char* const otherwise = own.contains("unknown") ? "unknown" : "down";
    ++all.vips.at(own.contains("online") || own.contains("unchecked") ? "up" : otherwise);
  }
}

}  // namespace

Measurements take_measurements(const resources::Context& context, TimePoint now) {
  Measurements all;
  measure_nodes(context, all);
  measure_bgp(context, all);
  measure_databases(context, all);
  measure_certificates(context, now, all);
  measure_gateways(context, now, all);
  measure_load_balancers(context, now, all);
  return all;
}

}  // namespace kiln::doctor
