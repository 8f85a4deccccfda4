#include "match/fields.h"

#include <algorithm>
#include <string_view>
#include <unordered_map>
#include <vector>

// ovn-sb(5) lists most of these under Logical_Flow.match. tests/sandbox/match.bats compares them with
// ovn-controller.

namespace kiln::match {

const std::vector<Field>& all_fields() {
  using enum Field::Type;
  using namespace protocols;
  static const std::vector<Field> kFields{
      // Ports and Ethernet.
      {"inport", port, 0, kAll},
      {"outport", port, 0, kAll},
      {"eth.src", ordinal, 48, kAll},
      {"eth.dst", ordinal, 48, kAll},
      {"eth.type", nominal, 16, kAll},
      {"eth.bcast", predicate, 1, kAll},
      {"eth.mcastv6", predicate, 1, kAll},
      {"eth.mcast", ordinal, 1, kAll},
      {"vlan.tci", ordinal, 16, kAll},
      {"vlan.vid", ordinal, 12, kAll},
      {"vlan.pcp", ordinal, 3, kAll},
      {"vlan.present", predicate, 1, kAll},
      // IP.
      {"ip", nominal_predicate, 1, kIp},
      {"ip.proto", nominal, 8, kIp},
      {"ip.ttl", nominal, 8, kIp},
      {"ip.dscp", nominal, 6, kIp},
      {"ip.ecn", nominal, 2, kIp},
      {"ip.frag", ordinal, 2, kIp},
      {"ip.is_frag", predicate, 1, kIp},
      {"ip.later_frag", predicate, 1, kIp},
      {"ip.first_frag", predicate, 1, kIp},
      {"ip4", nominal_predicate, 1, kIp4},
      {"ip4.src", ordinal, 32, kIp4},
      {"ip4.dst", ordinal, 32, kIp4},
      {"ip4.mcast", predicate, 1, kIp4},
      {"ip4.src_mcast", predicate, 1, kIp4},
      {"ip6", nominal_predicate, 1, kIp6},
      {"ip6.src", ordinal, 128, kIp6},
      {"ip6.dst", ordinal, 128, kIp6},
      {"ip6.label", ordinal, 20, kIp6},
      {"ip6.mcast", predicate, 1, kIp6},
      {"ip6.mcast_rsvd", predicate, 1, kIp6},
      {"ip6.mcast_all_nodes", predicate, 1, kIp6},
      {"ip6.mcast_all_rtrs", predicate, 1, kIp6},
      {"ip6.mcast_sol_node", predicate, 1, kIp6},
      {"ip6.mcast_flood", predicate, 1, kIp6},
      // Protocols over IP.
      {"tcp", nominal_predicate, 1, kTcp},
      {"tcp.src", ordinal, 16, kTcp},
      {"tcp.dst", ordinal, 16, kTcp},
      {"tcp.flags", ordinal, 12, kTcp},
      {"udp", nominal_predicate, 1, kUdp},
      {"udp.src", ordinal, 16, kUdp},
      {"udp.dst", ordinal, 16, kUdp},
      {"sctp", nominal_predicate, 1, kSctp},
      {"sctp.src", ordinal, 16, kSctp},
      {"sctp.dst", ordinal, 16, kSctp},
      {"icmp", nominal_predicate, 1, kIcmp4 | kIcmp6},
      {"icmp4", nominal_predicate, 1, kIcmp4},
      {"icmp4.type", nominal, 8, kIcmp4},
      {"icmp4.code", nominal, 8, kIcmp4},
      {"icmp6", nominal_predicate, 1, kIcmp6},
      {"icmp6.type", nominal, 8, kIcmp6},
      {"icmp6.code", nominal, 8, kIcmp6},
      {"igmp", nominal_predicate, 1, kIgmp},
      {"mldv1", nominal_predicate, 1, kIcmp6},
      {"mldv2", nominal_predicate, 1, kIcmp6},
      // Address resolution.
      {"arp", nominal_predicate, 1, kArp},
      {"arp.op", nominal, 16, kArp},
      {"arp.spa", ordinal, 32, kArp},
      {"arp.tpa", ordinal, 32, kArp},
      {"arp.sha", ordinal, 48, kArp},
      {"arp.tha", ordinal, 48, kArp},
      {"rarp", nominal_predicate, 1, kRarp},
      {"rarp.op", nominal, 16, kRarp},
      {"rarp.spa", ordinal, 32, kRarp},
      {"rarp.tpa", ordinal, 32, kRarp},
      {"rarp.sha", ordinal, 48, kRarp},
      {"rarp.tha", ordinal, 48, kRarp},
      {"nd", nominal_predicate, 1, kIcmp6},
      {"nd_ns", nominal_predicate, 1, kIcmp6},
      {"nd_na", nominal_predicate, 1, kIcmp6},
      {"nd_rs", nominal_predicate, 1, kIcmp6},
      {"nd_ra", nominal_predicate, 1, kIcmp6},
      {"nd_ns_mcast", nominal_predicate, 1, kIcmp6, "24.09"},
      {"nd.target", ordinal, 128, kIcmp6},
      {"nd.sll", ordinal, 48, kIcmp6},
      {"nd.tll", ordinal, 48, kIcmp6},
      // Connection tracking.
      {"ct.new", ordinal, 1, kAll},
      {"ct.est", ordinal, 1, kAll},
      {"ct.rel", ordinal, 1, kAll},
      {"ct.rpl", ordinal, 1, kAll},
      {"ct.inv", ordinal, 1, kAll},
      {"ct.trk", ordinal, 1, kAll},
      {"ct.snat", ordinal, 1, kAll},
      {"ct.dnat", ordinal, 1, kAll},
      {"ct_state", ordinal, 32, kAll},
      {"ct_mark", ordinal, 32, kAll},
      {"ct_mark.blocked", ordinal, 1, kAll},
      {"ct_mark.natted", ordinal, 1, kAll},
      {"ct_mark.skip_snat", ordinal, 1, kAll},
      {"ct_mark.force_snat", ordinal, 1, kAll},
      {"ct_mark.ecmp_reply_port", ordinal, 16, kAll},
      {"ct_mark.obs_stage", ordinal, 2, kAll, "24.09"},
      {"ct_mark.obs_collector_id", ordinal, 8, kAll, "24.09"},
      {"ct_mark.allow_established", ordinal, 1, kAll, "25.03"},
      {"ct_label", ordinal, 128, kAll},
      {"ct_label.label", ordinal, 32, kAll},
      {"ct_label.ecmp_reply_eth", ordinal, 48, kAll},
      {"ct_label.blocked", ordinal, 1, kAll, "", "24.09"},
      {"ct_label.natted", ordinal, 1, kAll, "", "24.09"},
      {"ct_label.skip_snat", ordinal, 1, kAll, "", "24.09"},
      {"ct_label.force_snat", ordinal, 1, kAll, "", "24.09"},
      {"ct_label.ecmp_reply_port", ordinal, 16, kAll, "", "24.09"},
      {"ct_label.obs_point_id", ordinal, 32, kAll, "24.09"},
      {"ct_label.obs_unused", ordinal, 96, kAll, "24.09"},
      {"ct_label.acl_id", ordinal, 16, kAll, "25.03"},
      {"ct_label.nf", ordinal, 1, kAll, "26.03"},
      {"ct_label.tun_if", ordinal, 1, kAll, "26.03"},
      {"ct_label.nf_id", ordinal, 8, kAll, "26.03"},
      {"ct_label.tun_if_id", ordinal, 16, kAll, "26.03"},
      // Metadata of OVN's pipeline.
      {"pkt.mark", ordinal, 32, kAll},
      {"reg0", ordinal, 32, kAll},
      {"reg1", ordinal, 32, kAll},
      {"reg2", ordinal, 32, kAll},
      {"reg3", ordinal, 32, kAll},
      {"reg4", ordinal, 32, kAll},
      {"reg5", ordinal, 32, kAll},
      {"reg6", ordinal, 32, kAll},
      {"reg7", ordinal, 32, kAll},
      {"reg8", ordinal, 32, kAll},
      {"reg9", ordinal, 32, kAll},
      {"xreg0", ordinal, 64, kAll},
      {"xreg1", ordinal, 64, kAll},
      {"xreg2", ordinal, 64, kAll},
      {"xreg3", ordinal, 64, kAll},
      {"xreg4", ordinal, 64, kAll},
      {"xxreg0", ordinal, 128, kAll},
      {"xxreg1", ordinal, 128, kAll},
      {"flags", ordinal, 32, kAll},
      {"flags.loopback", ordinal, 1, kAll},
      {"flags.force_snat_for_dnat", ordinal, 1, kAll},
      {"flags.force_snat_for_lb", ordinal, 1, kAll},
      {"flags.skip_snat_for_lb", ordinal, 1, kAll},
      {"flags.use_snat_zone", ordinal, 1, kAll},
      {"flags.localnet", ordinal, 1, kAll, "24.03"},
      {"flags.icmp_snat", ordinal, 1, kAll, "24.03"},
      {"flags.tunnel_rx", ordinal, 1, kAll, "24.03"},
      {"flags.from_ctrl", ordinal, 1, kAll, "25.03"},
      {"flags.unsnat_new", ordinal, 1, kAll, "25.03"},
      {"flags.unsnat_not_tracked", ordinal, 1, kAll, "25.03"},
      {"flags.igmp_loopback", ordinal, 1, kAll, "25.09"},
      {"flags.network_id", ordinal, 4, kAll, "25.09"},
      {"flags.pkt_sampled", ordinal, 1, kAll, "26.03"},
      {"remote_outport", port, 0, kAll, "25.09"},
      {"from_evpn_vtep", predicate, 1, kAll, "26.03.1"},
      {"to_evpn_vtep", predicate, 1, kAll, "26.03.1"},
  };
  return kFields;
}

const Field* find_field(std::string_view name) {
  static const auto kByName = [] {
    std::unordered_map<std::string_view, const Field*> fields;
    for (const Field& field : all_fields()) fields.emplace(field.name, &field);
    return fields;
  }();
  const auto found = kByName.find(name);
  return found == kByName.end() ? nullptr : found->second;
}

}  // namespace kiln::match
