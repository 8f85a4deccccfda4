#pragma once

#include <optional>
#include <set>
#include <string>

#include "model/fact.h"
#include "model/look.h"

namespace kiln::resources {

/// The first row that has the name. Null if there is none, or if the table is not known.
inline const ovsdb::Row* row_named(const Facts& facts, const HostName& host, const RowsLook& look,
                                   const std::string& name) {
  const auto* seen = facts.seen<RowsSeen>(host, look);
  if (!seen) return nullptr;
  const auto named = seen->names().find(name);
  return named == seen->names().end() ? nullptr : &seen->rows().at(named->second);
}

/// The looks at a host's Open_vSwitch database that several kinds share, so that they are one read.
inline RowsLook open_vswitch_look() {
  return {Database::open_vswitch, "Open_vSwitch", {"external_ids", "other_config"}};
}
/// The elements of a key that is a list whose order means nothing (ovn-controller(8)), addresses in their
/// normal form.
std::set<std::string> elements_of(const std::string& text);
/// Its external_ids: the table has one row. Null if it is not known or not there.
inline const ovsdb::Value* switch_external_ids(const Facts& facts, const HostName& host) {
  const auto* seen = facts.seen<RowsSeen>(host, open_vswitch_look());
  if (!seen || seen->rows().empty()) return nullptr;
  return &column(seen->rows().begin()->second, "external_ids");
}
/// One key of those external_ids.
inline std::optional<std::string> switch_external_id(const Facts& facts, const HostName& host,
                                                     const std::string& key) {
  const ovsdb::Value* external_ids = switch_external_ids(facts, host);
  return external_ids ? external_ids->at(key) : std::nullopt;
}
/// Its other_config, likewise (ovs-vswitchd.conf.db(5)).
inline const ovsdb::Value* switch_other_config(const Facts& facts, const HostName& host) {
  const auto* seen = facts.seen<RowsSeen>(host, open_vswitch_look());
  return !seen || seen->rows().empty() ? nullptr : &column(seen->rows().begin()->second, "other_config");
}
inline RowsLook bridges_look() {
  return {Database::open_vswitch,
          "Bridge",
          {"controller", "datapath_type", "external_ids", "fail_mode", "name", "ports"}};
}
inline RowsLook ports_look() {
  return {Database::open_vswitch,
          "Port",
          {"bond_mode", "external_ids", "interfaces", "lacp", "name", "tag", "trunks", "vlan_mode"}};
}
inline RowsLook managers_look() {
  return {Database::open_vswitch, "Manager", {"target"}};
}
inline RowsLook controllers_look() {
  return {Database::open_vswitch, "Controller", {"target"}};
}
inline RowsLook interfaces_look() {
  return {Database::open_vswitch,
          "Interface",
          {"bfd_status", "error", "external_ids", "mtu_request", "name", "ofport", "options", "type"}};
}

/// The southbound's: who is a chassis (ovn-sb(5)).
inline RowsLook chassis_look() {
  return {Database::southbound, "Chassis", {"encaps", "hostname", "name"}};
}
inline RowsLook encaps_look() {
  return {Database::southbound, "Encap", {"chassis_name", "ip", "type"}};
}
inline RowsLook chassis_private_look() {
  return {Database::southbound, "Chassis_Private", {"name"}};
}

/// Keys of external_ids of Open_vSwitch (ovn-controller(8)).
inline constexpr const char* kDatapathType = "ovn-bridge-datapath-type";
inline constexpr const char* kMatchNorthdVersion = "ovn-match-northd-version";
inline constexpr const char* kEncapDefault = "ovn-encap-ip-default";
/// external_ids of Open_vSwitch, kiln's own: "others" on a chassis whose databases are of [cluster]
/// central-ips. It is no sign that the deployment has any of its own.
inline constexpr const char* kCentralsKey = "kiln-centrals";
inline constexpr const char* kOfOthers = "others";

inline constexpr const char* kIntegrationBridge = "br-int";

/// The unit that brings up a bridge of ours, with its port and address.
inline std::string bridge_unit(const std::string& bridge) {
  return "kiln-bridge-" + bridge + ".service";
}

/// The unit that makes a workload's namespace and link, and the kind in its marks.
inline std::string workload_unit(const std::string& workload) {
  return "kiln-workload-" + workload + ".service";
}

}  // namespace kiln::resources
