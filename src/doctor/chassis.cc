#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>

#include "base/address.h"
#include "base/text.h"
#include "doctor/checks.h"
#include "health/chassis_doubts.h"
#include "health/works.h"
#include "resources/nb/roster.h"
#include "resources/ovs/rows.h"
#include "survey/status_parts.h"

// Checks of `kiln doctor`: chassis as the southbound has them (ovn-sb(5)).

namespace kiln::doctor {
namespace {

using resources::encaps_look;

constexpr std::int64_t kFollowWithinMs = 60000;

/// Says why, if the southbound cannot be read.
const RowsSeen* registered(const Patient& patient, Examination& found) {
  note_unknown(patient, kCluster, survey::registered_look(), found);
  return patient.facts().seen<RowsSeen>(kCluster, survey::registered_look());
}

/// The node that the row of a stranger keeps from its place, and by what; or "".
std::string in_the_way_of(const Patient& patient, const ovsdb::Row& chassis) {
  const auto* encaps = patient.facts().seen<RowsSeen>(kCluster, encaps_look());
  for (const NodeSpec* node : patient.desired().nodes_in_file_order()) {
    if (!patient.placement().has(node->name, "chassis")) continue;
    const auto* host = patient.facts().seen<HostSeen>(node->name, HostLook{});
    if (text_in(chassis, "hostname") == (host ? host->hostname : node->name))
      return node->name + "'s host name";
    const std::vector<std::string> own = node->encap_ips();
    for (const Uuid& uuid : column(chassis, "encaps").as_uuids()) {
      if (!encaps || !encaps->rows().contains(uuid)) continue;
      const std::string ip = normal_words(text_in(encaps->rows().at(uuid), "ip"));
      if (std::ranges::find(own, ip) != own.end()) return node->name + "'s encap address " + ip;
    }
  }
  return "";
}

void judge_stranger(const Patient& patient, const std::string& name, const ovsdb::Row& row,
                    Examination& found) {
  if (patient.desired().nodes.contains(name) || patient.desired().dead.contains(name)) {
    found.warn("chassis " + name,
               "this node is no longer a chassis in the configuration, but its Chassis row still exists",
               kApply);
    return;
  }
  if (resources::entry_for(patient.facts(), name)) {
    found.warn("chassis " + name, "its node is no longer in the configuration, but is still deployed",
               "run `kiln apply` to remove it");
    return;
  }
  const std::string host = text_in(row, "hostname");
  const std::string evidence = fmt::format("its row in OVN_Southbound matches no node in the configuration{}",
                                           host.empty() ? "" : " (host name " + host + ")");
  const std::string mend = "if the chassis is permanently gone, run `ovn-sbctl chassis-del " + name +
                           "` on a central node; otherwise add it to the configuration";
  if (const std::string what = in_the_way_of(patient, row); !what.empty())
    found.fail("chassis " + name, evidence + ", and it uses " + what, mend);
  else
    found.warn("chassis " + name, evidence + "; every other chassis keeps a tunnel to it", mend);
}

/// A chassis that has not taken over what was asked for a minute ago.
void judge_followers(const Patient& patient, const RowsSeen& chassis, Examination& found) {
  const Facts& facts = patient.facts();
  for (const RowsLook& look :
       {health::chassis_sequence_look(), health::southbound_sequence_look(), health::sequence_time_look()})
    if (note_unknown(patient, kCluster, look, found)) return;
  const auto* rows = facts.seen<RowsSeen>(kCluster, health::chassis_sequence_look());
  if (!rows) return;
  const std::int64_t asked =
      health::sequence_of(facts.seen<RowsSeen>(kCluster, health::southbound_sequence_look()), "nb_cfg");
  const std::int64_t at_ms =
      health::sequence_of(facts.seen<RowsSeen>(kCluster, health::sequence_time_look()), "sb_cfg_timestamp");
  const std::int64_t ago_ms =
      std::chrono::duration_cast<Duration>(patient.now.time_since_epoch()).count() - at_ms;
  for (const auto& [name, uuid] : rows->names()) {
    if (!chassis.names().contains(name)) {
      found.warn("chassis " + name, "its Chassis_Private row has no matching Chassis row",
                 "on a central node, run `ovn-sbctl destroy Chassis_Private " + uuid.text() + "`");
      continue;
    }
    if (survey::is_remote_chassis(chassis.rows().at(chassis.names().find(name)->second))) continue;
    const std::int64_t reached = column(rows->rows().at(uuid), "nb_cfg").as_integer().value_or(0);
    if (reached < asked && at_ms > 0 && ago_ms > kFollowWithinMs)
      found.warn(
          "chassis " + name,
          fmt::format("it has processed nb_cfg {}, but nb_cfg {} was requested {} s ago: its flows may be "
                      "out of date",
                      reached, asked, ago_ms / 1000),
          "run `ovn-appctl -t ovn-controller connection-status` on the host; if it hangs, run `systemctl "
          "restart ovn-controller`");
  }
}

}  // namespace

void judge_stale_chassis(const Patient& patient, Examination& found) {
  const RowsSeen* rows = registered(patient, found);
  if (!rows && !found.findings.empty()) return;
  std::size_t well = 0;
  for (const NodeSpec* node : patient.desired().nodes_in_file_order()) {
    if (!patient.placement().has(node->name, "chassis")) continue;
    const bool there = rows && rows->names().contains(node->name);
    if (there && node->drained())
      found.warn(node->name, "it is in maintenance, but still registered as a chassis in OVN_Southbound",
                 kApply);
    else if (there)
      ++well;
    else if (!node->drained())
      found.fail(node->name, "it is not registered as a chassis in OVN_Southbound",
                 std::string(kApply) +
                     "; `ovn-appctl -t ovn-controller connection-status` on the host shows whether it "
                     "reaches the southbound database");
  }
  if (!rows) return;
  std::vector<std::string> remote;
  for (const auto& [name, uuid] : rows->names()) {
    const bool is_node = patient.placement().has(name, "chassis");
    if (!survey::is_remote_chassis(rows->rows().at(uuid))) {
      if (!is_node) judge_stranger(patient, name, rows->rows().at(uuid), found);
    } else if (is_node) {
      found.fail(
          name, "its Chassis row has is-remote=true, as if it belonged to another zone of an interconnect",
          "give the gateways of all zones different names, and remove other_config:is-remote from the row");
    } else {
      remote.push_back(name);
    }
  }
  if (!remote.empty())
    found.notes.push_back("kiln does not manage or test the interconnect to the remote chassis " +
                          names_in_short(remote));
  judge_followers(patient, *rows, found);
  found.passed = fmt::format("{} chassis, all in the configuration", well);
}

void judge_duplicate_chassis(const Patient& patient, Examination& found) {
  const RowsSeen* rows = registered(patient, found);
  if (!rows) {
    found.passed = "no chassis is registered";
    return;
  }
  std::map<std::string, std::set<std::string>> by_host;
  for (const auto& [name, uuid] : rows->names())
    if (const std::string host = text_in(rows->rows().at(uuid), "hostname");
        !host.empty() && !survey::is_remote_chassis(rows->rows().at(uuid)))
      by_host[host].insert(name);
  for (const auto& [host, names] : by_host)
    if (names.size() > 1)
      found.warn(
          "chassis " + fmt::format("{}", fmt::join(names, ", ")),
          "they share the host name " + host +
              ", which is ambiguous in `requested-chassis` and other options",
          "if one of them is gone, run `ovn-sbctl chassis-del NAME`; otherwise give each host a unique name");
  std::map<std::string, std::set<std::string>> by_ip;
  note_unknown(patient, kCluster, encaps_look(), found);
  if (const auto* encaps = patient.facts().seen<RowsSeen>(kCluster, encaps_look()))
    for (const auto& [uuid, row] : encaps->rows())
      by_ip[normal_words(text_in(row, "ip"))].insert(text_in(row, "chassis_name"));
  for (const auto& [ip, names] : by_ip)
    if (names.size() > 1)
      found.fail("chassis " + fmt::format("{}", fmt::join(names, ", ")),
                 "they share the encap address " + ip + ": tunnels to it reach only one of them",
                 "if one of them is gone, run `ovn-sbctl chassis-del NAME`; otherwise give each node its own "
                 "`encap`");
  found.passed = "all host names and encap addresses are unique";
}

std::vector<Probe> doctor_chassis_probes() {
  std::vector<Probe> probes;
  for (const RowsLook& look : {survey::registered_look(), encaps_look(), health::chassis_sequence_look(),
                               health::southbound_sequence_look(), health::sequence_time_look()})
    probes.push_back({kCluster, look});
  return probes;
}

}  // namespace kiln::doctor
