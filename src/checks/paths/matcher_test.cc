#include "checks/paths/matcher.h"

#include <gtest/gtest.h>

#include <string>

#include "base/uuid.h"
#include "checks/packets/traced_packet.h"
#include "checks/paths/network.h"
#include "match/fields.h"
#include "match/parse.h"
#include "ovsdb/value.h"

namespace kiln::checks {
namespace {

/// True if a match may select a UDP packet only because it is a fragment.
bool may_match_only_fragment(const std::string& text) {
  const Network network({}, {});
  const Packet whole{match::protocols::kUdp, {{"ip.is_frag", {0}}}};
  const Packet fragment{match::protocols::kUdp, {{"ip.is_frag", {1}}}};
  return Matcher(network).may_match_only(match::parse(text).expression.value(), fragment, whole);
}

/// Evaluates a match for a TCP packet from 10.0.1.11 to port 22, whose destination NAT has changed.
bool may_match_ssh(const std::string& text) {
  ovsdb::Tables tables;
  tables["Address_Set"][Uuid{}] = {{"name", "offices"}, {"addresses", "10.0.1.0/24"}};
  const Network network(tables, {});
  const Port port{.uuid = {}, .name = "db1", .label = "db/db1", .on = {}, .groups = {"db"}};
  Packet packet{.protocols = match::protocols::kTcp & match::protocols::kIp4, .outport = {{&port}}};
  read_trace_line("Flow: ct_state=new|trk,ct_nw_src=192.0.2.1,nw_src=10.0.1.11,nw_dst=192.0.2.2,tp_dst=22",
                  packet);
  read_trace_line("    set_field:10.0.2.21->ip_dst", packet);
  return Matcher(network).may_match(match::parse(text).expression.value(), packet);
}

}  // namespace

TEST(Matcher, known_fields_decide_a_match) {
  for (const char* const text : {"outport == @db && ip", "outport == \"db1\"", "ip4.src == $offices",
                                 "ip4.dst == 10.0.2.0/24", "22 <= tcp.dst <= 22", "tcp.dst[1..2] == 3",
                                 "udp || tcp.dst != {80, 443}", "ct.new && !ct.est", "!eth.mcast"})
    EXPECT_TRUE(may_match_ssh(text)) << text;
  for (const char* const text :
       {"outport == @web", "inport == @db", "ip6", "arp", "ip4.src != $offices", "ip4.dst == 192.0.2.2",
        "tcp.dst < 22", "tcp.dst > 22", "!(tcp.dst == 22 || tcp.dst == 80)", "ct.est", "ip4.mcast", "0"})
    EXPECT_FALSE(may_match_ssh(text)) << text;
}

TEST(Matcher, prerequisites_apply_under_a_negation) {
  EXPECT_FALSE(may_match_ssh("udp.dst != 53"));
  EXPECT_FALSE(may_match_ssh("!(udp.dst == 53)"));
  EXPECT_TRUE(may_match_ssh("!ip6.mcast"));
}

TEST(Matcher, an_unknown_field_can_have_any_value) {
  EXPECT_TRUE(may_match_ssh("tcp.src == 53"));
  EXPECT_TRUE(may_match_ssh("tcp.src != 53"));
  EXPECT_FALSE(may_match_ssh("tcp.src == 53 && tcp.dst == 80"));
}

TEST(Matcher, an_unknown_field_does_not_hide_a_difference_between_two_packets) {
  for (const char* const text :
       {"ip.is_frag", "ip.is_frag || ct.est", "ip.is_frag && ct.new", "!(!ip.is_frag && ct.new)"})
    EXPECT_TRUE(may_match_only_fragment(text)) << text;
  for (const char* const text : {"ct.est", "!ip.is_frag || ct.est", "ip.is_frag || udp", "ip.is_frag && tcp"})
    EXPECT_FALSE(may_match_only_fragment(text)) << text;
}

}  // namespace kiln::checks
