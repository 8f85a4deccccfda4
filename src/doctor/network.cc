#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text.h"
#include "doctor/checks.h"
#include "health/works.h"
#include "health/works_parts.h"
#include "network/row.h"
#include "resources/ovs/bridge_ports.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/workload_unit.h"

// Checks of `kiln doctor`: logical ports on the hosts, and the tunnels between them.

namespace kiln::doctor {
namespace {

RowsLook port_options_look() {
  return {Database::northbound, "Logical_Switch_Port", {"name", "options"}};
}

/// The port names several chassis for its migration (ovn-nb(5), options:requested-chassis).
bool migrates(const Patient& patient, const std::string& port) {
  const auto* rows = patient.facts().seen<RowsSeen>(kCluster, port_options_look());
  if (!rows) return false;
  const auto named = rows->names().find(port);
  if (named == rows->names().end()) return false;
  const auto requested = column(rows->rows().at(named->second), "options").at("requested-chassis");
  return requested && requested->find(',') != std::string::npos;
}

void judge_nameless_interface(const Patient& patient, const HostName& host, const ovsdb::Row& interface,
                              Examination& found) {
  const std::string& name = text_in(interface, "name");
  const auto* seen = patient.facts().seen<HostSeen>(host, HostLook{});
  if (seen == nullptr || !text_in(interface, "type").empty() || network::has_meant_mark(interface) ||
      column(interface, "external_ids").at("mirror-id"))
    return;
  if (const LinkSeen* link = seen->find_link(name); link != nullptr && link->up && link->carrier)
    found.warn(host, name + " is on br-int, but has no iface-id, so it has no network",
               fmt::format("run `ovs-vsctl set Interface {} external_ids:iface-id=PORT` on that node; if it "
                           "is no guest, set `external_ids:{}=true` instead",
                           name, kMeantKey));
}

void judge_missing_ports(const Patient& patient, const HostName& host, const RowsSeen& interfaces,
                         Examination& found) {
  const auto* ports = patient.facts().seen<RowsSeen>(kCluster, port_options_look());
  if (!ports) return;
  const std::set<std::string> ignored = interfaces_of_other_bridges(patient.facts(), host);
  for (const auto& [name, uuid] : interfaces.names()) {
    const std::string id = column(interfaces.rows().at(uuid), "external_ids").at("iface-id").value_or("");
    if (const auto port = ports->names().find(id);
        port != ports->names().end() &&
        column(ports->rows().at(port->second), "options").at("virtual-parents"))
      found.fail(
          "port " + id,
          fmt::format(
              "it is the iface-id of {} on {}, but it is a virtual port, so the interface has no network",
              name, host),
          "if it is a port of the API, set its device_owner to `compute:vm`; otherwise give the interface "
          "another port");
    if (ports->names().contains(id) || ignored.contains(std::string(name))) continue;
    if (id.empty()) {
      judge_nameless_interface(patient, host, interfaces.rows().at(uuid), found);
      continue;
    }
    found.warn("port " + id,
               fmt::format("it is the iface-id of {} on {}, but no logical switch port has this name, so the "
                           "interface has no network",
                           name, host),
               fmt::format("if the port was renamed, give it `name = \"{}\"` or change the interface's "
                           "iface-id; otherwise remove the interface",
                           id));
  }
}

/// The largest packet that any workload sends, and whose that is.
struct Largest {
  int mtu = 0;
  std::string workload;
};
Largest largest(const Patient& patient) {
  Largest most;
  for (const auto& [name, workload] : patient.desired().workloads) {
    int mtu = workload.mtu;
    if (const auto* seen = patient.facts().seen<NamespaceSeen>(workload.node, NamespaceLook{name}))
      for (const LinkSeen& link : seen->links)
        if (link.name == resources::inner_link(workload) && link.up) mtu = std::max(mtu, link.mtu);
    if (mtu > most.mtu) most = {mtu, name};
  }
  return most;
}

}  // namespace

std::set<std::string> interfaces_of_other_bridges(const Facts& facts, const HostName& host) {
  std::set<std::string> names;
  const auto* bridges = facts.seen<RowsSeen>(host, resources::bridges_look());
  const auto* ports = facts.seen<RowsSeen>(host, resources::ports_look());
  if (!bridges || !ports) return names;
  for (const auto& [bridge, uuid] : bridges->names())
    for (const Uuid& port : column(bridges->rows().at(uuid), "ports").as_uuids())
      if (bridge != resources::kIntegrationBridge && ports->rows().contains(port))
        for (const auto& [name, interface] :
             resources::interfaces_of_port(facts, host, ports->rows().at(port)))
          names.insert(name);
  return names;
}

void judge_iface_ids(const Patient& patient, Examination& found) {
  std::map<std::string, std::vector<std::string>> places;  // "w-vm1 on n1", by iface-id
  for (const NodeSpec* node : patient.desired().nodes_in_file_order()) {
    if (!patient.placement().has(node->name, "chassis")) continue;
    const RowsSeen* rows = rows_on(patient, node->name, resources::interfaces_look(), found);
    if (!rows) continue;
    judge_missing_ports(patient, node->name, *rows, found);
    for (const auto& [name, uuid] : rows->names())
      if (const auto id = column(rows->rows().at(uuid), "external_ids").at("iface-id"); id && !id->empty())
        places[*id].push_back(name + " on " + node->name);
  }
  for (const auto& [id, where] : places) {
    if (where.size() < 2) continue;
    const std::string evidence = "it is the iface-id of " + join(where, " and ");
    if (migrates(patient, id))
      found.warn("port " + id, evidence + "; its requested-chassis indicates a migration",
                 "finish the migration: keep one interface, and set requested-chassis to one chassis");
    else
      found.fail("port " + id, evidence + ": they compete for the port",
                 "run `ovs-vsctl remove Interface NAME external_ids iface-id` for all interfaces but one");
  }
  found.passed = count_of(places.size(), "interface", "interfaces") + ", each with a unique iface-id";
}

void judge_mtu(const Patient& patient, Examination& found) {
  const Largest overlay = largest(patient);
  int least = 0;
  const auto judge = [&](const NodeSpec& node, const std::string& ip, const HostSeen& host) {
    const LinkSeen* link = health::underlay(node, ip, host);
    if (!link) {
      found.fail(node.name, "no link has the encap address " + ip,
                 std::string(kApply) + ", or add that address to the host");
      return;
    }
    if (!link->up) {
      found.unknown(node.name, link->name + " is down, so its MTU cannot be checked");
      return;
    }
    const int overhead = health::tunnel_overhead(node, ip);
    const int left = link->mtu - overhead;
    if (least == 0 || left < least) least = left;
    if (left < overlay.mtu && health::has_peers(patient.context))
      found.fail(node.name,
                 fmt::format("{} has an MTU of {} and the tunnel overhead is {} bytes, which leaves {}; "
                             "workload {} sends up to {}, so large packets are lost",
                             link->name, link->mtu, overhead, left, overlay.workload, overlay.mtu),
                 fmt::format("set an MTU of at least {} on {} and on the underlay network, or set `mtu = {}` "
                             "for the workloads and in guests",
                             overlay.mtu + overhead, link->name, left));
  };
  for (const NodeSpec* node : patient.desired().nodes_in_file_order()) {
    if (!patient.placement().has(node->name, "chassis") ||
        note_unknown(patient, node->name, HostLook{}, found))
      continue;
    const auto* host = patient.facts().seen<HostSeen>(node->name, HostLook{});
    if (!host) continue;
    for (const std::string& ip : node->encap_ips()) judge(*node, ip, *host);
  }
  found.passed = fmt::format("tunnels carry packets of up to {} bytes", least) +
                 (overlay.mtu == 0 ? "" : fmt::format("; workloads send up to {}", overlay.mtu));
  if (!health::has_peers(patient.context)) found.passed += "; a single chassis uses no tunnel";
}

std::vector<Probe> doctor_network_probes(const Desired& desired) {
  std::vector<Probe> probes{{kCluster, port_options_look()}};
  for (const auto& [name, node] : desired.nodes) probes.push_back({name, resources::interfaces_look()});
  return probes;
}

}  // namespace kiln::doctor
