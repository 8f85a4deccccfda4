#include <algorithm>

#include "base/address.h"
#include "base/number.h"
#include "base/text.h"
#include "config/decoding/format.h"
#include "import/import.h"
#include "model/bgp.h"
#include "model/describe_host.h"
#include "model/logging.h"
#include "resources/central/central.h"
#include "resources/host/logging.h"
#include "resources/nb/rows.h"
#include "resources/ovs/bridge_ports.h"
#include "resources/ovs/bridge_unit.h"
#include "resources/ovs/chassis_options.h"
#include "resources/ovs/host_links.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/shared_list.h"
#include "resources/paths.h"
#include "resources/podman/podman.h"
#include "resources/relay/relay.h"
#include "resources/relay/remotes.h"

// Nodes of `kiln import`: services, addresses, tunnels, bridges, workloads.

namespace kiln::importer {
namespace {

using resources::kIntegrationBridge;

/// Others, and 0, which is none, the file does not take.
void take_probe(std::int64_t ms, Imported& to) {
  if (ms >= kShortestProbeMs && ms <= kLongestProbeMs)
    to.desired.central.inactivity_probe_ms = static_cast<int>(ms);
}

/// One host on its way to a node.
class Host {
 public:
  Host(const ImportSource& source, const NodeSpec& host, Imported& to)
      : facts_(source.facts),
        host_(host.name),
        cluster_(to.desired.cluster.name),
        to_(to),
        node_(to.desired.nodes[source.names.at(host.name)]),
        notes_(to.notes_on_node(source.names.at(host.name))) {
    node_.name = source.names.at(host.name);
    node_.order = host.order;
    node_.address = host.address;
    node_.auto_services = false;
  }

  void read() {
    // A daemon that kiln has configured belongs to the node even while it is stopped.
    if (runs("ovn-controller.service") || is_managed(resources::controller_environment_path()))
      node_.services.push_back("chassis");
    if (runs("ovs-vswitchd.service") || is_managed(resources::kSwitchMarkPath) || node_.has("chassis"))
      node_.services.push_back("switch");
    for (const Database database : {Database::northbound, Database::southbound}) read_database(database);
    if (is_managed(resources::relay_unit_look().path)) {
      node_.services.emplace_back(kRelayService);
      notes_.emplace_back(
          "TODO: this node runs a relay. If the nodes had a `zone`, set it again; the hosts do not record "
          "it.");
    }
    std::ranges::sort(node_.services);
    read_maintenance();
    read_northd();
    if (const ovsdb::Value* ids = resources::switch_external_ids(facts_, host_)) read_external_ids(*ids);
    read_bridges();
    if (const ovsdb::Value* ids = resources::switch_external_ids(facts_, host_);
        ids && node_.has("chassis")) {
      read_bridge_mappings(*ids);
      read_controller_options(*ids);
    }
    read_podman();
    read_client();
    read_logging();
    if (node_.services.empty())
      notes_.push_back("No OVN daemon runs on this host, so the node has no services.");
  }

 private:
  bool runs(const std::string& unit) const {
    const auto* seen = facts_.seen<UnitSeen>(host_, UnitLook{unit});
    return seen && seen->active_state == "active";
  }

  bool is_managed(const std::string& path) const {
    return content_of(facts_, host_, {path}).starts_with(resources::file_mark(cluster_));
  }

  void read_podman() {
    constexpr std::string_view kSuffix = ".json";
    if (const auto* files = facts_.seen<TextSeen>(host_, FolderLook{resources::kPodmanPortsDirectory}))
      for (const std::string& name : split(files->text, '\n'))
        if (name.ends_with(kSuffix) && is_managed(resources::controller_environment_path()))
          node_.podman.networks.push_back(name.substr(0, name.size() - kSuffix.size()));
  }

  /// In maintenance, ovn-controller and ovn-northd are masked, whichever of them the node has.
  void read_maintenance() {
    const auto is_idle = [&](const char* service, const char* unit) {
      const auto* seen = facts_.seen<UnitSeen>(host_, UnitLook{unit});
      return !node_.has(service) || (seen && seen->file_state == "masked");
    };
    if (!to_.desired.cluster.adopt && (node_.has("chassis") || node_.has("central")) &&
        is_idle("chassis", "ovn-controller.service") && is_idle("central", resources::kNorthdUnit))
      node_.state = "maintenance";
  }

  void read_database(Database database) {
    const std::string name(schema_name(database));
    const auto* file = facts_.seen<DatabaseFileSeen>(host_, DatabaseFileLook{database});
    const bool holds = file && (file->clustered || file->used || runs(std::string(server_unit(database))));
    if (!holds) return;
    if (!node_.has("central")) node_.services.push_back("central");
    if (!file->clustered) {
      notes_.push_back(
          name + " on this host is standalone" + (file->used ? ", with rows" : ", without rows") +
          ": `kiln apply` " +
          (file->used ? "converts it to a cluster and keeps the rows." : "makes it join the cluster."));
      return;
    }
    // "ssl:192.0.2.11:6643": what others know the member by is the node's address.
    const std::string& at = file->local_address;
    const std::vector<std::string> addresses = addresses_in(at);
    const std::string ip = addresses.empty() ? node_.address : addresses.front();
    if (ip != node_.address) {
      node_.ssh.host = host_;
      node_.address = ip;
    }
    if (at != resources::ssl_address(ip, raft_port(database)))
      notes_.push_back("TODO: " + name + " on this host is a member at " + at +
                       "; kiln requires the RAFT address ssl:" + ip + ':' +
                       std::to_string(raft_port(database)) +
                       " and refuses to manage a member at any other address.");
    const auto* raft = facts_.seen<RaftSeen>(host_, RaftLook{database});
    if (raft && raft->election_timer_ms > 0)
      to_.desired.central.election_timer_ms = static_cast<int>(raft->election_timer_ms);
  }

  void read_northd() {
    const auto* unit = facts_.seen<UnitSeen>(host_, UnitLook{resources::kNorthdUnit});
    if (!unit) return;
    constexpr std::string_view kThreads = "--n-threads=";
    for (const std::string& argument : unit->command_line)
      if (argument.starts_with(kThreads))
        to_.desired.central.northd_threads = number_in<int>(argument.substr(kThreads.size())).value_or(1);
  }

  void read_external_ids(const ovsdb::Value& ids) {
    if (const auto id = ids.at("system-id"); id && *id != node_.name)
      notes_.push_back("The host's system-id is `" + *id + "`; apply changes it to " + node_.name +
                       ", so the host registers as a new chassis.");
    if (const auto probe = ids.at("ovn-remote-probe-interval"))
      take_probe(number_in<int>(*probe).value_or(0), to_);
    if (const auto bridge = ids.at("ovn-bridge"); bridge && *bridge != kIntegrationBridge)
      notes_.push_back("TODO: the host's integration bridge is " + *bridge + "; kiln supports only br-int.");
    if (const auto remote = ids.at("ovn-remote"); remote && !remote->starts_with("ssl:"))
      notes_.push_back("The host connects to the southbound database at " + *remote +
                       "; apply switches it to TLS.");
    if (const auto types = ids.at("ovn-encap-type"); types && !types->empty()) {
      node_.encap.types.clear();
      for (const std::string& type : split(*types, ','))
        if (type == "geneve" || type == "vxlan")
          node_.encap.types.push_back(type);
        else
          notes_.push_back("TODO: kiln does not support tunnels of type " + type + ".");
      if (node_.encap.types.empty()) node_.encap.types = {"geneve"};
    }
    std::vector<std::string> ips;
    for (const std::string& ip : split(ids.at("ovn-encap-ip").value_or(""), ','))
      if (const auto address = IpAddress::parse(ip)) ips.push_back(address->text);
    if (ips.size() == 1 && ips.front() != node_.address) node_.encap.ip = ips.front();
    if (ips.size() > 1) {
      node_.encap.ips = ips;
      node_.encap.ip = ids.at(resources::kEncapDefault).value_or("");
    }
  }

  void read_bridges() {
    const auto* bridges = facts_.seen<RowsSeen>(host_, resources::bridges_look());
    if (!bridges) return;
    std::string integration = "system";
    for (const auto& [name, uuid] : bridges->names()) {
      const ovsdb::Row& row = bridges->rows().at(uuid);
      const std::string datapath = column(row, "datapath_type").as_string().value_or("");
      if (name == kIntegrationBridge) {
        integration = datapath.empty() ? "system" : datapath;
        continue;
      }
      if (!config::is_normal(Format::bridge_name, name) ||
          (!datapath.empty() && datapath != "system" && datapath != "netdev")) {
        notes_.push_back("Not imported, stays unmanaged: bridge " + name + '.');
        continue;
      }
      const std::string mark = column(row, "external_ids").at(kOwnerKey).value_or("");
      if (!mark.empty() && !mark.starts_with(cluster_ + ':')) {
        notes_.push_back("Not imported, stays unmanaged: bridge " + name + ", which has the ownership mark " +
                         mark + '.');
        continue;
      }
      BridgeSpec& bridge = node_.bridges[name];
      bridge.name = name;
      if (datapath == "netdev") bridge.datapath = datapath;
      if (mark.empty())
        notes_.push_back("The ports and addresses of bridge " + name + " stay unmanaged.");
      else
        read_own_bridge(row, bridge);
    }
    if (node_.has("chassis") && integration != node_.integration_datapath()) node_.datapath = integration;
  }

  /// A bridge of kiln's: its unit says the address, and its other port is marked too.
  void read_own_bridge(const ovsdb::Row& row, BridgeSpec& bridge) {
    const auto* ports = facts_.seen<RowsSeen>(host_, resources::ports_look());
    for (const Uuid& uuid : column(row, "ports").as_uuids()) {
      if (!ports || !ports->rows().contains(uuid)) continue;
      const ovsdb::Row& port = ports->rows().at(uuid);
      const std::string name = column(port, "name").as_string().value_or("");
      if (name == bridge.name ||
          column(port, "external_ids").at(kOwnerKey) != column(row, "external_ids").at(kOwnerKey))
        continue;
      if (column(port, "interfaces").as_uuids().size() > 1)
        bridge.bond = resources::read_bond(facts_, host_, port);
      else if (bridge.port = resources::HostLinks(facts_, host_).joined_by(name); bridge.port.empty())
        bridge.port = name;
    }
    if (const auto mtu = resources::managed_mtu(facts_, host_, bridge.name); mtu > 0) bridge.mtu = mtu;
    bridge.address = resources::address_in_unit(facts_, host_, bridge.name);
  }

  /// In a deployment that kiln manages already, only kiln's own mappings are imported.
  void read_bridge_mappings(const ovsdb::Value& ids) {
    const std::vector<std::string> managed = resources::managed_bridge_mappings(ids);
    std::set<std::string> physnets;
    std::vector<std::string> left;
    for (const std::string& mapping : resources::list_elements(ids.at(resources::kBridgeMappings))) {
      if (mapping.starts_with(kBgpPrefix)) continue;
      const std::string physnet = mapping.substr(0, mapping.find(':'));
      const auto bridge = node_.bridges.find(mapping.substr(mapping.find(':') + 1));
      if ((to_.desired.cluster.adopt || std::ranges::count(managed, mapping) > 0) && mapping.contains(':') &&
          bridge != node_.bridges.end() && bridge->second.physnet.empty() &&
          config::is_normal(Format::physnet, physnet) && physnets.insert(physnet).second)
        bridge->second.physnet = physnet;
      else
        left.push_back(mapping);
    }
    if (!left.empty())
      notes_.push_back("Not imported, stays unmanaged: ovn-bridge-mappings = " + join(left, ",") + '.');
  }

  void read_controller_options(const ovsdb::Value& ids) {
    node_.controller_options = resources::managed_controller_options(ids);
    if (!to_.desired.cluster.adopt) return;
    for (const std::string& key : controller_options_field().all_keys()) {
      const std::string value = ids.at(key).value_or("");
      const Field* known = controller_options_field().find_key(key);
      const bool is_valid = known ? std::ranges::count(known->choices, value) > 0
                                  : !value.empty() && config::is_normal(Format::text, value);
      if (is_valid && !value.contains("card-serial-number=")) node_.controller_options[key] = value;
    }
  }

  void read_client() {
    const auto* key = facts_.seen<FileSeen>(host_, FileLook{resources::key_path(kClientName), false});
    if (key && (key->owner != "root" || !node_.has("central"))) node_.client = key->owner;
  }

  void read_logging() {
    for (const DaemonKind& daemon : logged_daemons()) {
      const auto* file = facts_.seen<FileSeen>(host_, FileLook{resources::levels_path(daemon.name)});
      if (!file || file->content.find(resources::file_mark(cluster_)) == std::string::npos) continue;
      std::vector<std::string>& levels = node_.logging.of(daemon.name).levels;
      levels.clear();
      for (const LogLevel& level : resources::levels_in(file->content)) levels.push_back(level.text());
    }
  }

  const Facts& facts_;
  HostName host_;
  std::string cluster_;
  Imported& to_;
  NodeSpec& node_;
  std::vector<std::string>& notes_;
};

/// Moves log levels to [logging] if every node that runs the daemon has the same ones.
void hoist_common_logging(Desired& desired) {
  for (const DaemonKind& daemon : logged_daemons()) {
    std::set<std::vector<std::string>> variants;
    for (const auto& [name, node] : desired.nodes)
      if (node.has(std::string(daemon.service))) variants.insert(node.logging.of(daemon.name).levels);
    if (variants.size() != 1) continue;
    desired.logging.of(daemon.name).levels = *variants.begin();
    for (auto& [name, node] : desired.nodes) node.logging.of(daemon.name).levels.clear();
  }
}

FileLook workload_look(const std::string& name) {
  return FileLook{resources::unit_path(resources::workload_unit(name))};
}

}  // namespace

void import_nodes(const ImportSource& source, Imported& to) {
  std::string remotes;
  bool centrals = false;
  for (const NodeSpec* host : source.hosts.nodes_in_file_order()) {
    Host(source, *host, to).read();
    centrals = centrals || to.desired.nodes.at(source.names.at(host->name)).has("central");
    if (remotes.empty())
      remotes = resources::switch_external_id(source.facts, host->name, "ovn-remote").value_or("");
  }
  hoist_common_logging(to.desired);
  const auto* connections =
      source.facts.seen<RowsSeen>(kCluster, resources::connections_look(Database::northbound));
  for (const auto& [uuid, row] : connections ? connections->rows() : ovsdb::Table{})
    if (const auto probe = column(row, "inactivity_probe").as_integer()) take_probe(*probe, to);
  if (centrals || remotes.empty()) return;
  if (resources::lists_relay(remotes)) {
    to.notes["cluster"].push_back(
        "These chassis connect to relays. Import again, with the central hosts too.");
    return;
  }
  to.desired.cluster.central_ips = addresses_in(remotes);
  to.notes["cluster"].push_back("None of these hosts holds a database: they are chassis that connect to " +
                                remotes + '.');
}

std::vector<Probe> import_unit_probes(const ImportSource& source) {
  std::vector<Probe> probes;
  const std::string cluster = marked_cluster(source);
  for (const NodeSpec* host : source.hosts.nodes_in_file_order()) {
    if (const auto* bridges = source.facts.seen<RowsSeen>(host->name, resources::bridges_look()))
      for (const auto& [name, uuid] : bridges->names())
        if (column(bridges->rows().at(uuid), "external_ids").at(kOwnerKey))
          probes.push_back({host->name, FileLook{resources::unit_path(resources::bridge_unit(name))}});
    if (const auto* ports = source.facts.seen<RowsSeen>(host->name, resources::ports_look()))
      for (const auto& [name, uuid] : resources::owned_names(*ports, cluster, kWorkloadKind))
        probes.push_back({host->name, workload_look(name)});
  }
  return probes;
}

}  // namespace kiln::importer
