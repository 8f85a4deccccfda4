#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "match/expression.h"
#include "match/parse.h"
#include "match/problem.h"
#include "match/relation.h"

namespace kiln::match {
namespace {

struct Case {
  std::string_view text;
  std::string_view token;    ///< The text that the problem points at.
  std::string_view mention;  ///< A part of the message or the help.
};

void expect_one(Problem::Kind kind, const std::vector<Case>& cases) {
  for (const Case& one : cases) {
    SCOPED_TRACE(one.text);
    const Parsed parsed = parse(one.text);
    EXPECT_EQ(parsed.expression.has_value(), kind != Problem::Kind::error);
    ASSERT_EQ(parsed.problems.size(), 1U);
    const Problem& problem = parsed.problems.front();
    EXPECT_EQ(problem.kind, kind);
    EXPECT_EQ(problem.range.in(one.text), one.token);
    EXPECT_TRUE((problem.message + ' ' + problem.help).contains(one.mention))
        << problem.message << ": " << problem.help;
  }
}

TEST(Match, AcceptsValidExpressionsWithoutWarnings) {
  for (const std::string_view text : {"1",
                                      "0",
                                      "ip4",
                                      "outport == @web && ip4.src == $db_ip4 && tcp.dst == {80, 443}",
                                      "tcp.dst == {80 443,}",
                                      "inport == \"a\\u00e9\\\"\"",
                                      "1024 <= udp.src <= 65535",
                                      "9 > tcp.dst >= 1",
                                      "tcp.dst != 22",
                                      "!(ip.proto != 6)",
                                      "!eth.mcast && !ct.est",
                                      "!tcp.dst",
                                      "tcp.flags == 0x2/0x12",
                                      "tcp.flags == 0/0x10",
                                      "ip6.dst == fe80::/10",
                                      "ip6.src == ::ffff:192.0.2.1",
                                      "ip4.src == 10.0.0.0/255.0.255.0",
                                      "eth.src == AA:bb:cc:00:00:01",
                                      "ip4.dst[0..7] > 9",
                                      "ip.ttl[0..7] == 1",
                                      "tcp /* any port */ && ip4 // only\n",
                                      "!is_chassis_resident(\"vm\")",
                                      "(tcp || udp) && ip6",
                                      "ip6 && !ip4.mcast",
                                      "tcp == 1",
                                      "tcp.dst == {1, 2} && tcp.dst == {2, 3}"}) {
    const Parsed parsed = parse(text);
    EXPECT_TRUE(parsed.expression) << text;
    EXPECT_TRUE(parsed.problems.empty()) << text << ": " << parsed.problems.front().message;
  }
}

TEST(Match, PointsAtSyntaxErrors) {
  expect_one(Problem::Kind::error, {{"", "", "`1`"},
                                    {"tcp.dst = 80", "=", "`==`"},
                                    {"ip4 & tcp", "&", "`&&`"},
                                    {"ip4 and tcp", "and", "`&&`"},
                                    {"not tcp", "not", "`!`"},
                                    {"ip4 && tcp || udp", "||", "parentheses"},
                                    {"ip4 &&", "&&", "a condition"},
                                    {"(ip4", "ip4", "`)`"},
                                    {"ip4)", ")", "unmatched"},
                                    {"ip4 &&\xc2\xa0tcp", "\xc2\xa0", "U+00A0"},
                                    {"tcp.dst == 80-90", "-", "range"},
                                    {"tcp.dst == {}", "}", "a value"},
                                    {"tcp.dst == 080", "080", "zero"},
                                    {"inport == vm1", "vm1", "double quotes"},
                                    {"inport == \"vm1", "\"vm1", "unterminated"},
                                    {"inport == \"\\q\"", "\"\\q\"", "escape"},
                                    {"inport == @my-group", "@my-group", "letters"},
                                    {"ip4.src == 10.0.0.300", "10.0.0.300", "invalid"},
                                    {"ip4.src == 10.0.0.0/33", "10.0.0.0/33", "32"},
                                    {"tcp.dst == 16/0xf0", "16/0xf0", "format"},
                                    {"!tcp.dst == 22", "==", "parentheses"},
                                    {"1 < tcp.dst > 2", ">", "range"},
                                    {"tcp /* x", "/*", "comment"}});
}

TEST(Match, ChecksComparisonsAgainstTheField) {
  expect_one(Problem::Kind::error, {{"tcp.dst == 70000", "70000", "65535"},
                                    {"ip4.src == {10.0.0.1, fd00::1}", "fd00::1", "`ip6.src`"},
                                    {"ip4.src == @web", "@web", "$web_ip4"},
                                    {"ip4.src == \"10.0.0.1\"", "\"10.0.0.1\"", "quotes"},
                                    {"outport == $web", "$web", "port"},
                                    {"!tcp", "tcp", "negated"},
                                    {"ip4 == 0", "ip4", "negated"},
                                    {"ip.proto != 6", "!=", "negated"},
                                    {"!(outport == \"a\")", "outport", "negated"},
                                    {"ip.ttl < 5", "<", "list"},
                                    {"tcp.dst < {1, 2}", "<", "set"},
                                    {"tcp.dst", "tcp.dst", "missing comparison"},
                                    {"icmp4.frag_mtu == 5", "icmp4.frag_mtu", "crash"},
                                    {"tcp.dst[16]", "tcp.dst[16]", "0 to 15"},
                                    {"ip.proto[0]", "ip.proto[0]", "whole"}});
}

TEST(Match, SuggestsTheIntendedField) {
  expect_one(Problem::Kind::error, {{"ipv4 && tcp", "ipv4", "`ip4`"},
                                    {"ipv6.src == ::1", "ipv6.src", "`ip6.src`"},
                                    {"udp.dport == 53", "udp.dport", "`udp.dst`"},
                                    {"tcp_dst == 53", "tcp_dst", "`tcp.dst`"},
                                    {"TCP", "TCP", "`tcp`"},
                                    {"outprot == @a", "outprot", "`outport`"},
                                    {"nw_src == 10.0.0.1", "nw_src", "`ip4.src`"}});
}

TEST(Match, OnlyWarnsWhereTheReleaseOrTheChassisDecides) {
  expect_one(Problem::Kind::unverified, {{"quic.version == 1", "quic.version", "ovn-sb(5)"},
                                         {"flags.tunnel_tx", "flags.tunnel_tx", "`flags.tunnel_rx`"},
                                         {"nd_ns_mcast", "nd_ns_mcast", "24.09 or later"},
                                         {"ct_label.blocked", "ct_label.blocked", "older than 24.09"},
                                         {"ip4.src == ^peer", "^peer", "template"},
                                         {"ip4 && ^extra", "^extra", "template"}});
}

TEST(Match, WarnsOfAcceptedMistakes) {
  expect_one(Problem::Kind::suspicious, {{"tcp && udp", "udp", "contradictory"},
                                         {"ip4 && ip6.src == ::1", "ip6.src == ::1", "contradictory"},
                                         {"arp && (tcp || udp)", "(tcp || udp)", "contradictory"},
                                         {"tcp.dst == 80 && tcp.dst == 443", "tcp.dst == 443", "`||`"},
                                         {"ip4.src == 10.0.1.5/24", "10.0.1.5/24", "10.0.1.0/24"},
                                         {"ip6.dst == 10.0.0.1", "10.0.0.1", "`ip4.dst`"},
                                         {"ip4.dst == ::/0", "::/0", "`ip6.dst`"},
                                         {"tcp.dst[0..3] == 255", "255", "4 bits"}});
}

TEST(Match, LimitsNestingAsOvnDoes) {
  EXPECT_TRUE(parse(std::string(100, '(') + "ip" + std::string(100, ')')).expression);
  EXPECT_FALSE(parse(std::string(101, '(') + "ip" + std::string(101, ')')).expression);
  EXPECT_FALSE(parse(std::string(1'000'000, '(')).expression);
}

TEST(Match, ReportsACommentThatReachesTheEnd) {
  EXPECT_EQ(parse("ip // all").open_comment, (Range{3, 9}));
  EXPECT_FALSE(parse("ip // all\n").open_comment);
}

TEST(Match, ListsLeavesWithTheFieldOnTheLeft) {
  const Parsed parsed = parse("tcp && 10 < tcp.dst <= 20 && !(ip4.src[0..7] == 0x10/0xf0 || eth.mcast)");
  ASSERT_TRUE(parsed.expression);
  std::vector<std::string> seen;
  for (const Leaf& leaf : leaves(*parsed.expression)) {
    std::string line = (leaf.negated ? "!" : "") + leaf.written() + std::string(to_string(leaf.op));
    for (const Constant& constant : leaf.constants) {
      line += std::to_string(constant.number());
      if (constant.mask) line += '/' + std::to_string(constant.number_mask());
    }
    seen.push_back(line);
  }
  EXPECT_EQ(seen, (std::vector<std::string>{"tcp", "tcp.dst>10", "tcp.dst<=20", "!ip4.src[0..7]==16/240",
                                            "!eth.mcast"}));
}

TEST(Match, DecodesEveryKindOfConstant) {
  const Parsed parsed = parse(
      "ip4.src == {10.1.2.3/16, 10.0.0.1/255.0.0.255, 0.0.0.0/0, $a} || ip6.dst == FD00::1 || "
      "eth.src == 0A:00:00:00:00:01 || inport == {\"v\\u00e9\", @g}");
  ASSERT_TRUE(parsed.expression);
  const std::vector<Leaf> found = leaves(*parsed.expression);
  ASSERT_EQ(found.size(), 4U);
  const std::vector<Constant>& v4 = found[0].constants;
  EXPECT_EQ(v4[0].address().text, "10.1.0.0");
  EXPECT_EQ(v4[0].prefix_length(), 16);
  EXPECT_FALSE(v4[1].prefix_length());
  EXPECT_EQ(v4[2].prefix_length(), 0);
  EXPECT_EQ(v4[3].kind, Constant::Kind::address_set);
  EXPECT_EQ(v4[3].name, "a");
  EXPECT_EQ(found[1].constants[0].address().text, "fd00::1");
  EXPECT_EQ(found[1].constants[0].prefix_length(), 128);
  EXPECT_EQ(found[2].constants[0].number(), 0x0a0000000001U);
  EXPECT_EQ(found[3].constants[0].name, "v\xc3\xa9");
  EXPECT_EQ(found[3].constants[1].kind, Constant::Kind::port_group);
}

TEST(MatchRelation, is_claimed_only_where_the_texts_prove_it) {
  struct Case {
    const char* narrow;
    const char* wide;
    bool is_implied;
    bool overlaps;
  };
  for (const auto& [narrow, wide, is_implied, overlaps] :
       std::vector<Case>{{"tcp.dst == 22", "ip", true, true},
                         {"ip", "tcp.dst == 22", false, true},
                         {"tcp.dst == 22", "ip4", false, true},
                         {"ip4 && tcp.dst == 22", "ip4.src == 0.0.0.0/0", true, true},
                         {"ip4.src == 10.1.0.0/16", "ip4.src == {10.0.0.0/8, 192.0.2.1}", true, true},
                         {"ip4.src == 10.0.0.0/8", "ip4.src == 10.0.0.0/16", false, true},
                         {"ip4.src == 10.0.0.0/8", "ip4.src == 11.0.0.0/8", false, false},
                         {"tcp.dst == {80, 443}", "1 <= tcp.dst <= 1023", true, true},
                         {"tcp.dst == {80, 8080}", "tcp.dst < 1024", false, true},
                         {"tcp.dst == 100", "tcp.dst == {80, 443}", false, false},
                         {"1000 <= tcp.dst <= 2000", "1500 <= tcp.dst <= 3000", false, true},
                         {"1000 <= tcp.dst <= 2000", "tcp.dst > 2000", false, false},
                         {"udp.dst == 53", "tcp", false, false},
                         {"tcp || udp", "ip", true, true},
                         {"ip4 && tcp", "udp || tcp", true, true},
                         {"outport == @a && ip", "outport == @b && ip", false, false},
                         {"ip4.src == $a && tcp", "ip4.src == $a", true, true},
                         {"ip4.src == $a", "tcp.dst == 22", false, true},
                         {"ip4.src != {10.0.0.1, 10.0.0.2}", "ip4.src != 10.0.0.1", true, true},
                         {"ip4.src == 10.0.0.1", "ip4.src != 10.0.0.1", false, false},
                         {"ip4.mcast", "ip4.dst == 10.0.0.1", false, false},
                         {"!ip4.mcast", "ip4", false, false},
                         {"arp", "1", true, true}}) {
    const Expression one = *parse(narrow).expression;
    const Expression other = *parse(wide).expression;
    EXPECT_EQ(implies(one, other), is_implied) << narrow << " in " << wide;
    EXPECT_EQ(overlap(one, other), overlaps) << narrow << " and " << wide;
  }
}

}  // namespace
}  // namespace kiln::match
