#include "doctor/nft_ruleset.h"

#include <gtest/gtest.h>

#include <string>

#include "base/text.h"

namespace kiln::doctor::nft_ruleset_test {
namespace {

/// True if tcp/9696 is dropped by an input chain that jumps to `rules`.
bool drops(const std::string& policy, const std::string& rules, const std::string& table = "ip filter {") {
  const std::string text = "table " + table +
                           "\nchain INPUT {\ntype filter hook input priority filter; policy " + policy +
                           ";\ncounter jump user\n}\nchain user {\n" + rules + "\n}\n}\n";
  return !NftRuleset(split(text, '\n')).chains_dropping({"tcp", 9696, false}).empty();
}

TEST(NftRuleset, rules_for_other_traffic_do_not_open_a_port) {
  for (const char* rule :
       {"", R"(iifname "lo" counter accept)", "ct state related,established counter accept",
        "ct state vmap { invalid : drop, established : accept, related : accept }", "ip protocol icmp accept",
        "icmp type echo-request accept", "udp dport 9696 accept",
        "ip saddr 10.0.0.0/8 tcp dport { 22, 80-443 } accept", "return\naccept",
        R"(log prefix "do not accept this")"})
    EXPECT_TRUE(drops("drop", rule)) << rule;
}

TEST(NftRuleset, a_rule_that_may_accept_opens_a_port) {
  for (const char* rule :
       {"tcp dport 9696 counter accept", "ip protocol tcp tcp dport { 22, 9000-9999 } accept",
        "tcp dport @open accept", "tcp dport != 22 accept", "ip saddr 10.0.0.0/8 accept",
        R"(iifname "eth0" accept)", "ct state new accept", "ip saddr . tcp dport { 10.0.0.1 . 9696 } accept",
        "tcp dport vmap { 9696 : accept }", "ip saddr 10.0.0.1 drop\naccept"})
    EXPECT_FALSE(drops("drop", rule)) << rule;
}

TEST(NftRuleset, only_a_rule_that_surely_matches_closes_a_port) {
  for (const char* rule : {"counter drop", "reject with icmp host-prohibited", "tcp dport 9696 drop\naccept"})
    EXPECT_TRUE(drops("accept", rule)) << rule;
  for (const char* rule :
       {"", "ip saddr 10.0.0.1 drop", "ct state invalid drop", "fib daddr type local return\ndrop"})
    EXPECT_FALSE(drops("accept", rule)) << rule;
}

TEST(NftRuleset, tables_that_do_not_see_the_packet_are_ignored) {
  EXPECT_TRUE(drops("drop", "", "inet filter {"));
  for (const char* table : {"ip6 filter {", "bridge filter {", "inet filter {\nflags dormant"})
    EXPECT_FALSE(drops("drop", "", table)) << table;
}

}  // namespace
}  // namespace kiln::doctor::nft_ruleset_test
