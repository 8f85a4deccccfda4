#include <algorithm>
#include <map>
#include <set>

#include "catalog/catalog.h"
#include "health/works_parts.h"
#include "network/row.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/ovs/port_move.h"
#include "rows/map_keys.h"

namespace kiln::health {

using namespace resources;

namespace {

/// A key of a map of ovn-nb(5), and the value with which it does what it does where it is not there.
struct Key {
  const char* does;
  const char* idle = "";
};
using Keys = std::map<std::string, Key>;

const Keys& keys_of_ports() {  // Logical_Switch_Port, options
  static const Keys kKeys = {
      {"activation-strategy", {"traffic is blocked until the port is activated on its new chassis"}},
      {"disable_arp_nd_rsp", {"OVN does not answer ARP or ND requests for the port", "false"}},
      {"disable_garp_rarp", {"the chassis sends no GARP or RARP for the port", "false"}},
      {"force_fdb_lookup",
       {"MAC addresses learned on the port take precedence over configured ones", "false"}},
      {"iface-id-ver", {"only an interface with this external_ids:iface-id-ver is bound"}},
      {"mcast_flood", {"the port receives all multicast packets", "false"}},
      {"mcast_flood_reports", {"the port receives multicast reports", "false"}},
      {"qos_burst", {"the port's bandwidth is limited"}},
      {"qos_max_rate", {"the port's bandwidth is limited"}},
      {"qos_min_rate", {"bandwidth is reserved for the port"}},
      {"requested-chassis", {"only that chassis can bind the port"}},
      {"vif-plug-type", {"ovn-controller plugs the port's interface itself"}}};
  return kKeys;
}

const Keys& keys_of_switches() {  // Logical_Switch, other_config
  static const Keys kKeys = {
      {"broadcast-arps-to-all-routers",
       {"routers do not receive ARP requests for addresses that no router owns", "true"}},
      {"ct-zone-limit", {"connections beyond this limit are not tracked"}},
      {"exclude_ips", {"ovn-northd does not assign these addresses to ports"}},
      {"fdb_age_threshold", {"learned MAC addresses expire after that time", "0"}},
      {"ipv6_prefix", {"ovn-northd assigns addresses to dynamic ports"}},
      {"mac_only", {"ovn-northd assigns MAC addresses to dynamic ports", "false"}},
      {"ic-vxlan_mode", {"the switch uses the VXLAN mode for interconnection", "false"}},
      {"mcast_flood_unregistered", {"unregistered multicast is flooded to all ports", "false"}},
      {"mcast_idle_timeout", {"multicast groups expire after that time", "300"}},
      {"mcast_querier", {"it turns the IGMP querier on or off", "true"}},
      {"mcast_query_max_response", {"group members must answer a query within that time", "1"}},
      {"mcast_snoop", {"multicast is sent only to the members of its group", "false"}},
      {"mcast_table_size", {"it limits the number of multicast groups", "2048"}},
      {"requested-tnl-key", {"the switch uses this tunnel key"}},
      {"subnet", {"ovn-northd assigns addresses to dynamic ports"}},
      {"vlan-passthru", {"packets with a VLAN tag are let through", "false"}}};
  return kKeys;
}

/// `spec`: the row in the file. `here`: names of the chassis where the port's workload is to be; to ask for
/// that one changes nothing.
void judge_keys(const ovsdb::Row& row, const RowSpec& spec, const char* column_name, const Keys& keys,
                const std::string& where, std::vector<Finding>& troubles,
                const std::set<std::string>& here = {}) {
  if (network::has_meant_mark(row)) return;
  const State kilns = rows::seen_keys(spec, row);
  for (const auto& [key, value] : column(row, column_name).as_string_map()) {
    if (kilns.contains(std::string(column_name) + ':' + key)) continue;
    const auto known = keys.find(key);
    if (known != keys.end() && value == known->second.idle) continue;
    if (key == "requested-chassis" && (here.contains(value) || column(row, "external_ids").at(kMoveKey)))
      continue;
    troubles.push_back(
        {row_id(spec), kCluster,
         std::string(column_name) + ':' + key + " = " + value + " was set outside kiln: " +
             (known == keys.end() ? "see ovn-nb(5) for its effect" : known->second.does),
         "run `ovn-nbctl remove " + where + ' ' + column_name + ' ' + key + '`' + network::or_meant(where),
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

void add_key_troubles(const Context& context, std::vector<Finding>& troubles) {
  if (const auto* rows = context.facts.seen<RowsSeen>(kCluster, switches_look()))
    for (const auto& [name, spec] : context.desired.rows_of(catalog::logical_switch()))
      for (const Uuid& uuid : rows->owned(context.mark(logical_switch_id(name))))
        judge_keys(rows->rows().at(uuid), spec, "other_config", keys_of_switches(),
                   "Logical_Switch " + uuid.text(), troubles);
  const auto* ports = context.facts.seen<RowsSeen>(kCluster, switch_ports_look());
  if (!ports) return;
  const RowKind& port = catalog::logical_switch_port();
  const std::string prefix = context.mark({port.name, ""});
  std::optional<std::map<std::string, std::set<std::string>>> chassis;
  std::string_view last;
  for (auto at = ports->marks().lower_bound(prefix);
       at != ports->marks().end() && at->first.starts_with(prefix); ++at) {
    if (std::exchange(last, at->first) == at->first) continue;  // a copied mark
    const ovsdb::Row& row = *ports->marked_rows()[ports->marks().index_of(at)];
    if (column(row, "options").empty()) continue;
    const std::string name(at->first.substr(prefix.size()));
    const Uuid& uuid = at->second;
    if (!chassis) chassis = chassis_of_ports(context);
    const RowSpec* spec = context.desired.find(port, name);
    judge_keys(row, spec ? *spec : RowSpec(port, name), "options", keys_of_ports(),
               "Logical_Switch_Port " + uuid.text(), troubles, (*chassis)[name]);
  }
}

}  // namespace kiln::health
