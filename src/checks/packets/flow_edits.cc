#include "checks/packets/flow_edits.h"

#include <fmt/format.h>

#include <cstddef>

#include "base/text.h"
#include "model/bgp.h"

namespace kiln::checks {
namespace {

/// The value that follows `key` in a dumped flow, or "".
std::string_view value_in_flow(std::string_view flow, std::string_view key) {
  const std::size_t at = flow.find(key);
  if (at == std::string_view::npos) return "";
  flow.remove_prefix(at + key.size());
  return flow.substr(0, flow.find_first_of(", \n"));
}

}  // namespace

std::string groups_with_own_hash(std::string_view dumped_groups) {
  std::string groups;
  for (const std::string& line : split(dumped_groups, '\n')) {
    const std::size_t type = line.find(",type=select");
    const std::size_t buckets = line.find(",bucket=");
    if (type == std::string::npos || buckets == std::string::npos) continue;
    // The basis follows from the buckets, so a connection keeps its backend when the group is installed
    // again.
    const std::string_view group = trim(std::string_view(line).substr(0, type));
    groups += fmt::format(
        "{},type=select,selection_method=hash,selection_method_param={},fields(ip_src,ip_dst,ipv6_src,ipv6_"
        "dst,nw_ttl,ip_dscp,nw_ecn,tcp_src,tcp_dst,udp_src,udp_dst){}\n",
        group, stable_number(line.substr(buckets)), line.substr(buckets));
  }
  return groups;
}

std::string looped_patch_flows(std::string_view dumped_flows, int output_table, std::uint32_t loop_port) {
  constexpr std::string_view kActions = " actions=clone(";
  constexpr int kMostTags = 4094;
  std::string flows;
  int tag = 0;
  for (const std::string& line : split(dumped_flows, '\n')) {
    const std::size_t match = line.find("reg15=");
    const std::size_t actions = line.find(kActions);
    if (match == std::string::npos || actions == std::string::npos || !line.ends_with(')') ||
        ++tag > kMostTags)
      continue;
    const std::size_t body = actions + kActions.size();
    flows += fmt::format(
        "cookie={0},table={7},priority=65000,dl_dst=00:00:00:00:00:00/"
        "01:00:00:00:00:00,{1},actions=clone(set_field:65535->in_port,push_vlan:0x8100,set_field:{2}->vlan_"
        "vid,"
        "set_field:{3}->vlan_pcp,output:{4})\n"
        "cookie={0},table=0,priority=65000,in_port={4},dl_vlan={5},actions=pop_vlan,set_field:65535->in_port,"
        "{6}\n",
        kLoopCookie, line.substr(match, actions - match), 0x1000 + tag, kLoopPriority, loop_port, tag,
        line.substr(body, line.size() - body - 1), output_table);
  }
  return flows;
}

std::string flows_without_lookup(std::string_view dumped_flows) {
  constexpr std::string_view kLookup = " actions=controller(userdata=00.00.00.06.";
  constexpr std::string_view kResumed = ",pause),";
  // Newer releases flag the packet. Their flow that exempts answers from the ACLs shows the flag's bit.
  const std::string_view flag = value_in_flow(dumped_flows, "priority=34000,udp,reg10=");
  const std::string set_flag = flag.empty() ? "" : fmt::format("set_field:{}->reg10,", flag);
  std::string flows;
  for (const std::string& line : split(dumped_flows, '\n')) {
    const std::size_t resumed = line.find(kResumed, line.find(kLookup));
    if (resumed == std::string::npos) continue;
    for (const char* const protocol : {"udp", "udp6"})
      flows +=
          fmt::format("cookie={},table={},priority=65000,{},metadata={},tp_dst=53,actions={}{}\n",
                      kLookupCookie, value_in_flow(line, "table="), protocol,
                      value_in_flow(line, "metadata="), set_flag, line.substr(resumed + kResumed.size()));
  }
  return flows;
}

std::string flows_to_owners(const std::map<Mac, std::set<std::int64_t>>& patch_ports, std::uint32_t cable) {
  std::string flows;
  for (const auto& [mac, ports] : patch_ports) {
    flows += fmt::format("dl_dst={},actions=output:{}", mac_text(mac), cable);
    for (const std::int64_t port : ports) flows += fmt::format(",output:{}", port);
    flows += '\n';
  }
  return flows;
}

std::string flows_that_end_traces() {
  constexpr int kTables = 254;
  std::string flows;
  for (int table = 1; table < kTables; ++table)
    flows +=
        fmt::format("table={},priority=65535,ct_state=+trk+snat+dnat-new-est-rel-inv,actions=drop\n", table);
  return flows;
}

}  // namespace kiln::checks
