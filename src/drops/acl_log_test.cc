#include "drops/acl_log.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "base/ip.h"
#include "base/text.h"

namespace kiln::drops::acl_log_test {
namespace {

constexpr const char* kRest = ", verdict=drop, severity=info, direction=to-lport: ";

std::string in_short(const std::string& message) {
  const std::optional<LoggedPacket> packet = parse_acl_message(message);
  if (!packet) return "refused";
  const auto address = [](const PacketEnd& end) { return end.ip ? end.ip->text() : "-"; };
  return join({packet->name, packet->verdict, packet->is_ingress ? "in" : "out", address(packet->source),
               address(packet->destination), packet->service()},
              " ");
}

/// These messages were logged by OVN 23.03, 25.03 and 26.03.
TEST(AclMessage, reads_real_messages) {
  EXPECT_EQ(
      in_short(R"(name="web/ingress.drop", verdict=drop, severity=warning, direction=to-lport: tcp,vlan_tc)"
               "i=0x0000,dl_src=02:9f:10:cd:1a:b2,dl_dst=02:71:25:4b:90:15,nw_src=10.0.1.12,nw_dst=10.0."
               "1.11,nw_tos=0,nw_ecn=0,nw_ttl=64,nw_frag=no,tp_src=44372,tp_dst=22,tcp_flags=syn"),
      "web/ingress.drop drop in 10.0.1.12 10.0.1.11 tcp/22");
  EXPECT_EQ(
      in_short(R"(name="web/egress.drop", verdict=drop, severity=warning, direction=from-lport: icmp,vlan_)"
               "tci=0x0000,dl_src=02:71:25:4b:90:15,dl_dst=02:9f:10:cd:1a:b2,nw_src=10.0.1.11,nw_dst=10."
               "0.1.12,nw_tos=0,nw_ecn=0,nw_ttl=64,nw_frag=no,icmp_type=8,icmp_code=0"),
      "web/egress.drop drop out 10.0.1.11 10.0.1.12 icmp");
  EXPECT_EQ(
      in_short(R"(name="web/ingress.drop", verdict=drop, severity=warning, direction=to-lport: udp6,vlan_t)"
               "ci=0x0000,dl_src=02:9f:10:cd:1a:b2,dl_dst=02:71:25:4b:90:15,ipv6_src=2001:db8:1::9f10:cd"
               "1b,ipv6_dst=2001:db8:1::7125:4b91,ipv6_label=0x5fe54,nw_tos=0,nw_ecn=0,nw_ttl=255,nw_fra"
               "g=first,tp_src=49151,tp_dst=96"),
      "web/ingress.drop drop in 2001:db8:1::9f10:cd1b 2001:db8:1::7125:4b91 udp/96");
  EXPECT_EQ(
      in_short(R"(name="web/ingress.drop", verdict=drop, severity=warning, direction=to-lport: icmp6,vlan_)"
               "tci=0x0000,dl_src=02:9f:10:cd:1a:b2,dl_dst=02:71:25:4b:90:15,ipv6_src=2001:db8:1::9f10:c"
               "d1b,ipv6_dst=2001:db8:1::7125:4b91,ipv6_label=0x1838b,nw_tos=0,nw_ecn=0,nw_ttl=255,nw_fr"
               "ag=no,icmp_type=128,icmp_code=0"),
      "web/ingress.drop drop in 2001:db8:1::9f10:cd1b 2001:db8:1::7125:4b91 icmp");
  EXPECT_EQ(
      in_short(R"(name="web/ingress.drop", verdict=drop, severity=warning, direction=to-lport: udp,vlan_tc)"
               "i=0x0000,dl_src=02:9f:10:cd:1a:b2,dl_dst=02:71:25:4b:90:15,nw_src=10.0.1.12,nw_dst=10.0."
               "1.11,nw_tos=0,nw_ecn=0,nw_ttl=64,nw_frag=later"),
      "web/ingress.drop drop in 10.0.1.12 10.0.1.11 fragment");
  EXPECT_EQ(
      in_short(R"(name="web/ingress.drop", verdict=drop, severity=warning, direction=to-lport: ipv6,vlan_t)"
               "ci=0x0000,dl_src=02:9f:10:cd:1a:b2,dl_dst=02:71:25:4b:90:15,ipv6_src=2001:db8:1::9f10:cd"
               "1b,ipv6_dst=2001:db8:1::7125:4b91,ipv6_label=0x63877,nw_proto=44,nw_tos=0,nw_ecn=0,nw_tt"
               "l=255,nw_frag=later"),
      "web/ingress.drop drop in 2001:db8:1::9f10:cd1b 2001:db8:1::7125:4b91 fragment");
  EXPECT_EQ(
      in_short(R"(name="db/ingress.would-drop", verdict=allow, severity=warning, direction=to-lport: ip,vl)"
               "an_tci=0x0000,dl_src=02:02:f2:ce:24:44,dl_dst=02:99:3a:39:8c:cc,nw_src=10.0.1.12,nw_dst="
               "10.0.2.11,nw_proto=47,nw_tos=0,nw_ecn=0,nw_ttl=63,nw_frag=no"),
      "db/ingress.would-drop allow in 10.0.1.12 10.0.2.11 protocol/47");
  EXPECT_EQ(
      in_short(R"(name="<unnamed>", verdict=drop, severity=info, direction=from-lport: arp,vlan_tci=0x0000)"
               ",dl_src=02:9f:10:cd:1a:b2,dl_dst=ff:ff:ff:ff:ff:ff,arp_spa=10.0.1.12,arp_tpa=10.0.1.99,a"
               "rp_op=1,arp_sha=02:9f:10:cd:1a:b2,arp_tha=00:00:00:00:00:00"),
      " drop out 10.0.1.12 10.0.1.99 arp");
  EXPECT_EQ(
      in_short(R"(name="a/aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", verdict=reject, )"
               "severity=info, direction=to-lport: udp,vlan_tci=0x0000,dl_src=02:26:25:e7:96:57,dl_dst=0"
               "2:9f:10:cd:1a:b2,nw_src=10.0.2.11,nw_dst=10.0.1.12,nw_tos=0,nw_ecn=0,nw_ttl=63,nw_frag=n"
               "o,tp_src=55348,tp_dst=24"),
      "a/" + std::string(61, 'a') + " reject in 10.0.2.11 10.0.1.12 udp/24");
}

TEST(AclMessage, reads_odd_names_and_other_frames) {
  EXPECT_EQ(
      in_short(R"(name="a\"b\\\", verdict=allow\n")" + std::string(kRest) + "vlan_tci=0x0000,dl_type=0x88cc"),
      "a\"b\\\", verdict=allow\n drop in - - ethernet");
  EXPECT_EQ(in_short("name=\"cut \xc3\"" + std::string(kRest) + "igmp,nw_src=10.0.0.1,nw_dst=224.0.0.22"),
            "cut \xc3 drop in 10.0.0.1 224.0.0.22 protocol/2");
}

TEST(AclMessage, refuses_damaged_messages) {
  const std::string head = "name=\"a\"" + std::string(kRest);
  for (const std::string& text :
       std::vector<std::string>{"", "name=\"", "name=\", verdict=drop", head, head + "tcp,tp_dst=65536",
                                head + "tcp,nw_src=10.0.0", head + "tcp,dl_src=zz",
                                "name=\"a\", verdict=drop, severity=info: tcp"})
    EXPECT_EQ(in_short(text), "refused") << text;
}

TEST(NodeLog, turns_everything_but_flows_into_problems) {
  const NodeLog log = parse_node_log(
      "n1", "flow 5000000000 1970-01-01T00:00:01.000Z 1970-01-01T00:00:02.500Z name=\"a\"" +
                std::string(kRest) +
                "unlisted\nends E\njournal J\nbegins T\nunread why\n\nflow x\nawk: out of memory");
  ASSERT_EQ(log.flows.size(), 1U);
  EXPECT_EQ(log.flows[0].tally.packets, 5'000'000'000U);
  EXPECT_EQ(log.flows[0].tally.first_ms, 1000);
  EXPECT_EQ(log.flows[0].tally.last_ms, 2500);
  EXPECT_EQ(log.problems,
            (std::vector<std::string>{"the log begins only at T; use a later --since", "why",
                                      "2 log entries have an unknown format, such as: flow x"}));
  EXPECT_EQ(log.early_end, "E");
  EXPECT_EQ(log.journal_gaps, std::vector<std::string>{"J"});
}

TEST(NodeLog, has_problems_if_the_daemon_is_stopped_or_its_lines_are_lost) {
  const auto problems = [](const std::optional<std::string>& levels) {
    NodeLog log = parse_node_log("n1", "journal journald suppressed 41 messages");
    add_daemon_problems(levels, log);
    return join(log.problems, "\n");
  };
  EXPECT_TRUE(problems(std::nullopt).starts_with("ovn-controller is stopped or not responding"));
  EXPECT_EQ(problems("acl_log   OFF   INFO   INFO\nbfd   OFF   OFF   OFF\n"), "");
  EXPECT_TRUE(problems("acl_log   OFF   INFO   WARN\n").starts_with("journald suppressed 41 messages; add"));
  EXPECT_TRUE(problems("acl_log   INFO   ERR   OFF\n").starts_with("ovn-controller discards the log lines"));
}

}  // namespace
}  // namespace kiln::drops::acl_log_test
