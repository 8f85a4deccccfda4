#include <algorithm>
#include <map>
#include <set>

#include "catalog/catalog.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/rows/map_keys.h"
#include "resources/works_parts.h"

namespace kiln::resources {
namespace {

/// A key of a map of ovn-nb(5), and the value with which it does what it does where it is not there.
struct Key {
  const char* does;
  const char* idle = "";
};
using Keys = std::map<std::string, Key>;

const Keys& keys_of_ports() {  // Logical_Switch_Port, options
  static const Keys kKeys = {
      {"activation-strategy", {"packets wait until the port is seen on its new chassis"}},
      {"disable_arp_nd_rsp", {"OVN answers nobody who asks for its MAC address", "false"}},
      {"disable_garp_rarp", {"its chassis does not announce it", "false"}},
      {"force_fdb_lookup", {"addresses learned behind it come before those of ports", "false"}},
      {"iface-id-ver", {"only an interface with this external_ids:iface-id-ver is bound"}},
      {"mcast_flood", {"all multicast packets go to it", "false"}},
      {"mcast_flood_reports", {"multicast reports go to it", "false"}},
      {"qos_burst", {"its bandwidth is limited"}},
      {"qos_max_rate", {"its bandwidth is limited"}},
      {"qos_min_rate", {"bandwidth is kept for it"}},
      {"requested-chassis", {"no other chassis binds the port"}},
      {"vif-plug-type", {"the chassis plugs its interface by itself"}}};
  return kKeys;
}

const Keys& keys_of_switches() {  // Logical_Switch, other_config
  static const Keys kKeys = {
      {"broadcast-arps-to-all-routers", {"ARP requests that no router owns reach none", "true"}},
      {"ct-zone-limit", {"connections beyond that number are not tracked"}},
      {"exclude_ips", {"northd gives ports without an address none of these"}},
      {"fdb_age_threshold", {"addresses that were learned are forgotten after that time", "0"}},
      {"ipv6_prefix", {"northd gives addresses to ports that ask for one"}},
      {"mac_only", {"northd gives MAC addresses to ports that ask for one", "false"}},
      {"ic-vxlan_mode", {"it is tunnelled by VXLAN's rules", "false"}},
      {"mcast_flood_unregistered", {"multicast that nobody has joined goes to all ports", "false"}},
      {"mcast_idle_timeout", {"groups are forgotten after that time", "300"}},
      {"mcast_querier", {"northd asks who has joined which group, or does not", "true"}},
      {"mcast_query_max_response", {"who has joined a group answers within that time", "1"}},
      {"mcast_snoop", {"multicast goes only to who has joined its group", "false"}},
      {"mcast_table_size", {"no more groups than that are known", "2048"}},
      {"requested-tnl-key", {"tunnels name the switch by this number"}},
      {"subnet", {"northd gives addresses to ports that ask for one"}},
      {"vlan-passthru", {"packets with a VLAN tag are let through", "false"}}};
  return kKeys;
}

/// `spec`: the row in the file. `here`: names of the chassis where the port's workload is to be; to ask for
/// that one changes nothing.
void judge_keys(const ovsdb::Row& row, const RowSpec& spec, const char* column_name, const Keys& keys,
                const std::string& where, std::vector<Trouble>& troubles,
                const std::set<std::string>& here = {}) {
  if (is_meant(row)) return;
  const State kilns = seen_keys(spec, row);
  for (const auto& [key, value] : column(row, column_name).as_string_map()) {
    if (kilns.contains(std::string(column_name) + ':' + key)) continue;
    const auto known = keys.find(key);
    if (known != keys.end() && value == known->second.idle) continue;
    if (key == "requested-chassis" && here.contains(value)) continue;
    troubles.push_back({row_id(spec), kCluster,
                        std::string(column_name) + ':' + key + " = " + value + " is somebody's: " +
                            (known == keys.end() ? "ovn-nb(5) says what it does" : known->second.does),
                        "`ovn-nbctl remove " + where + ' ' + column_name + ' ' + key + '`' + or_meant(where),
                        Passing::by_hand});
  }
}

/// By the key of a port: the chassis' name and its host's, either of which may be asked for (ovn-nb(5)).
std::map<std::string, std::set<std::string>> chassis_of_ports(const Context& context) {
  std::map<std::string, std::set<std::string>> names;
  for (const auto& [name, workload] : context.desired.workloads) {
    names[workload.port].insert(workload.node);
    if (const auto* host = context.facts.seen<HostSeen>(workload.node, HostLook{}))
      names[workload.port].insert(host->hostname);
  }
  return names;
}

}  // namespace

void add_key_troubles(const Context& context, std::vector<Trouble>& troubles) {
  const std::string& cluster = context.desired.cluster.name;
  if (const auto* rows = context.facts.seen<RowsSeen>(kCluster, switches_look()))
    for (const auto& [name, spec] : context.desired.rows_of(catalog::logical_switch()))
      for (const Uuid& uuid : rows->owned(context.mark(logical_switch_id(name))))
        judge_keys(rows->rows().at(uuid), spec, "other_config", keys_of_switches(),
                   "Logical_Switch " + uuid.text(), troubles);
  const auto* ports = context.facts.seen<RowsSeen>(kCluster, switch_ports_look());
  if (!ports || std::ranges::all_of(ports->rows(),
                                    [](const auto& row) { return column(row.second, "options").empty(); }))
    return;
  std::map<std::string, std::set<std::string>> chassis = chassis_of_ports(context);
  const RowKind& port = catalog::logical_switch_port();
  for (const auto& [name, uuid] : owned_names(*ports, cluster, port.name)) {
    const ovsdb::Row& row = ports->rows().at(uuid);
    if (column(row, "options").empty()) continue;
    const RowSpec* spec = context.desired.find(port, name);
    judge_keys(row, spec ? *spec : RowSpec(port, name), "options", keys_of_ports(),
               "Logical_Switch_Port " + uuid.text(), troubles, chassis[name]);
  }
}

}  // namespace kiln::resources
