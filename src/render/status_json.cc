#include "render/status_json.h"

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "planfile/plan_json.h"
#include "render/certificates.h"
#include "render/history_json.h"

namespace kiln::render {

using nlohmann::json;

namespace {

json node_json(const survey::NodeStatus& node) {
  json services = json::array();
  for (const survey::ServiceStatus& service : node.services)
    services.push_back({{"name", service.name}, {"wanted", service.wanted}, {"state", service.state}});
  return {{"name", node.name},
          {"address", node.address},
          {"reachable", node.reachable},
          {"maintenance", node.maintenance},
          {"former", node.former},
          {"problem", node.problem},
          {"ovn_version", node.ovn_version},
          {"ovs_version", node.ovs_version},
          {"binding_host_id", node.binding_host_id},
          {"services", std::move(services)}};
}

json database_json(const survey::DatabaseClusterStatus& database) {
  json members = json::array();
  for (const survey::MemberStatus& member : database.members)
    members.push_back({{"node", member.node},
                       {"server_id", member.server_id},
                       {"role", member.role},
                       {"status", member.status},
                       {"address", member.address},
                       {"schema_version", member.schema_version},
                       {"expected_schema_version", member.expected_schema_version},
                       {"lag", member.lag ? json(*member.lag) : json()}});
  return {{"name", database.name},
          {"cluster_id", database.cluster_id},
          {"schema_version", database.schema_version},
          {"next_schema", database.next_schema},
          {"leader", database.leader},
          {"members", std::move(members)},
          {"problem", database.problem}};
}

json chassis_json(const survey::ChassisStatus& chassis) {
  return {{"name", chassis.name},
          {"node", chassis.node},
          {"hostname", chassis.hostname},
          {"encaps", chassis.encaps},
          {"ports", chassis.ports}};
}

json readiness_json(const Readiness& one) {
  return {{"node", one.node},
          {"package", one.package},
          {"northbound", one.northbound},
          {"southbound", one.southbound},
          {"why_not", one.why_not},
          {"next", one.next}};
}

template <typename Entry, typename ToJson>
json list_of(const std::vector<Entry>& entries, ToJson to_json) {
  json list = json::array();
  for (const Entry& entry : entries) list.push_back(to_json(entry));
  return list;
}

json applied_json(const survey::Status& status) {
  json nodes = json::object();
  for (const auto& [node, record] : status.applied) nodes[node] = record_json(record);
  return nodes;
}

json bgp_json(const survey::BgpStatus& link) {
  return {{"node", link.node},
          {"interface", link.interface},
          {"asn", link.asn},
          {"peer", link.session.peer},
          {"state", link.session.state},
          {"since", link.session.since},
          {"bfd", link.session.bfd},
          {"received", link.session.received},
          {"advertised", link.vrf ? json(link.vrf->advertised) : json()},
          {"learned", link.vrf ? json(link.vrf->learned) : json()},
          {"ecmp", link.vrf ? json(link.vrf->multipath) : json()}};
}

json router_json(const survey::RouterStatus& router) {
  return {{"name", router.name},
          {"port", router.port},
          {"state", router.state},
          {"chassis", router.chassis},
          {"candidates", router.candidates}};
}

json vip_json(const survey::VipStatus& vip) {
  return {{"load_balancer", vip.load_balancer}, {"vip", vip.vip},
          {"protocol", vip.protocol},           {"backends", vip.backends},
          {"attached_to", vip.attached_to},     {"health", vip.health}};
}

json down_port_json(const survey::DownPort& port) {
  return {
      {"name", port.name}, {"workload", port.workload}, {"node", port.node}, {"span", to_json(port.place)}};
}

/// The tables and `pending` have the other findings. The evidence names a subject that no other field does.
std::vector<Finding> of_checks(const survey::Status& status, Health severity) {
  std::vector<Finding> found;
  for (Finding one : status.findings) {
    if (one.severity != severity || one.resource.kind.empty()) continue;
    const bool is_anonymous =
        severity == Health::unknown || (one.resource.kind == kDeploymentKind && one.host == kCluster);
    if (is_anonymous && !one.subject.empty() && !one.subject.starts_with(kDeploymentKind))
      one.evidence.insert(0, one.subject + ": ");
    found.push_back(std::move(one));
  }
  return found;
}

}  // namespace

json status_json(const survey::Status& status) {
  return {{"format_version", "1.0"},
          {"cluster", status.cluster},
          {"commit", status.commit},
          {"healthy", status.healthy()},
          {"nodes", list_of(status.nodes, node_json)},
          {"databases", list_of(status.databases, database_json)},
          {"readiness", list_of(status.readiness, readiness_json)},
          {"chassis", list_of(status.chassis, chassis_json)},
          {"newer_commit", status.newer_commit},
          {"pauses", status.pauses},
          {"applied", applied_json(status)},
          {"bgp", list_of(status.bgp, bgp_json)},
          {"certificates", list_of(status.certificates, certificate_json)},
          {"routers", list_of(status.networks.routers, router_json)},
          {"vips", list_of(status.networks.vips, vip_json)},
          {"down_ports", list_of(status.networks.down_ports, down_port_json)},
          {"unchecked",
           list_of(of_checks(status, Health::unknown), [](const Finding& one) { return one.evidence; })},
          {"warnings", planfile::troubles_json(of_checks(status, Health::warn))},
          {"troubles", planfile::troubles_json(of_checks(status, Health::fail))},
          {"beside", planfile::beside_json(status.beside)},
          {"pending",
           {{"changes", status.pending.changes},
            {"unknown", status.pending.unknown},
            {"waiting", status.pending.waiting},
            {"errors", status.pending.errors}}}};
}

}  // namespace kiln::render
