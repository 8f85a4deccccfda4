#include "drops/summary.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/text.h"
#include "drops/drops_for_test.h"
#include "network/model.h"

namespace kiln::drops::summary_test {
namespace {

using Lines = std::vector<std::string>;

/// Every tenant has the same IP addresses, and its database the same MAC address.
std::string tenant(const std::string& name, const std::string& group = "log = true") {
  return fmt::format(R"(
[routers.{0}]
[switches.{0}-web]
subnet = "10.0.1.0/24"
router = "{0}"
ports.web1 = {{ ip = "10.0.1.11", security-groups = "{0}-web" }}
ports.web2 = {{ ip = "10.0.1.12", security-groups = "{0}-web" }}
[switches.{0}-db]
subnet = "10.0.2.0/24"
router = "{0}"
ports.db1 = {{ addresses = ["02:00:00:00:02:11 10.0.2.11"], security-groups = "{0}-db" }}
[security-groups.{0}-web]
[security-groups.{0}-db]
{1}
)",
                     name, group);
}

std::string acl(const std::string& table, const std::string& more = "") {
  return "[" + table +
         "]\ndirection = \"to-lport\"\npriority = 2000\naction = \"drop\"\nlog = true\nseverity = "
         "\"warning\"\nmatch = \"tcp.dst == " +
         std::to_string(table.size()) + "\"\n" + more + '\n';
}

Lines flows(const Result<Summary>& summary) {
  if (!summary) return {summary.error().text()};
  Lines lines;
  for (const Flow& flow : summary->flows) {
    const Rule& rule = summary->rules[flow.rule].rule;
    const auto name = [](const Endpoint& end) { return end.port.empty() ? end.address : end.port; };
    lines.push_back(fmt::format("{} {} ({}) {} > {} {}", flow.tally.packets, rule.label,
                                to_string(rule.status), name(flow.from), name(flow.to), flow.service));
  }
  return lines;
}

/// Each suggested rule as "PEERS: SERVICES", with its ways of being wider, and then the notes.
Lines suggested(const LoggedNetwork& network) {
  Lines lines;
  const Result<Summary> summary = network.summary();
  for (const Suggestion& group : summary->suggestions) {
    for (const auto* side : {&group.ingress, &group.egress})
      for (const SuggestedRule& one : *side) {
        std::string text = (side == &group.ingress ? "from " : "to ") + join(one.rule.peers, " ") + ':';
        for (const PortRange& range : one.rule.tcp) text += " tcp/" + range.text();
        for (const PortRange& range : one.rule.udp) text += " udp/" + range.text();
        if (one.rule.icmp) text += " icmp";
        if (one.rule.protocol) text += " protocol/" + std::to_string(*one.rule.protocol);
        for (const std::string& way : one.wider) text += "; " + way;
        lines.push_back(text);
      }
    lines.insert(lines.end(), group.notes.begin(), group.notes.end());
  }
  return lines;
}

TEST(DropSummary, adds_up_nodes_and_tells_tenants_with_equal_addresses_apart) {
  LoggedNetwork network(tenant("a") + tenant("b"));
  network.log("a_db/ingress.drop", "a-web/web1", "a-db/db1", syn_to(22), 3);
  network.log("b_db/ingress.drop", "b-web/web1", "b-db/db1", syn_to(22), 2);
  network.log("a_db/ingress.drop", "a-web/web1", "a-db/db1", syn_to(22), 4, "n2");
  const Result<Summary> summary = network.summary();
  EXPECT_EQ(flows(summary), (Lines{"7 a_db/ingress.drop (configured) a-web/web1 > a-db/db1 tcp/22",
                                   "2 b_db/ingress.drop (configured) b-web/web1 > b-db/db1 tcp/22"}));
  EXPECT_EQ(summary->dropped, 9U);
  EXPECT_EQ(summary->rules[0].nodes.size(), 2U);
  EXPECT_EQ(summary->rules[0].rule.log_limit, "100 packets a second");
  EXPECT_EQ(summary->ports[0].name, "a-db/db1");
  EXPECT_EQ(summary->lines[0].name, "kiln.toml:19");
  EXPECT_EQ(summary->unlogged_rules, (Lines{"a_web/ingress.drop", "b_web/ingress.drop"}));
}

TEST(DropSummary, names_a_peer_only_if_the_routes_lead_to_it) {
  const std::string far =
      "[switches.far]\nsubnet = \"10.9.0.0/24\"\nrouter = \"hub\"\nports.x.ip = "
      "\"10.9.0.9\"\n[routers.hub]\n";
  for (const bool is_peered : {false, true}) {
    LoggedNetwork network(tenant("a") + far + (is_peered ? "peers = \"a\"\n" : ""));
    network.log("a_db/ingress.drop", "10.9.0.9", "a-db/db1", syn_to(22));
    EXPECT_EQ(network.summary()->flows[0].from.port, is_peered ? "far/x" : "");
  }
}

TEST(DropSummary, finds_acls_with_cut_shared_or_missing_names) {
  const std::string name(61, 'x');
  LoggedNetwork network(tenant("a") + acl("switches.a-db.acls." + name) +
                        acl("switches.a-db.acls." + name + "y") +
                        acl("switches.a-web.acls.one", "log-name = \"same\"") +
                        acl("switches.a-db.acls.two", "log-name = \"same\"") +
                        acl("switches.a-web.acls.anonymous", "log-name = \"\""));
  const std::string cut = ("a-db/" + name).substr(0, 63);
  network.log(cut, "a-web/web1", "a-db/db1", syn_to(1), 5);
  network.log("same", "a-web/web1", "a-db/db1", syn_to(2), 4);
  network.log("<unnamed>", "a-web/web2", "a-web/web1", syn_to(3), 3);
  network.log("<unnamed>", "a-web/web1", "a-db/db1", syn_to(4), 2);
  network.log("gone/ingress.drop", "a-web/web1", "a-db/db1", syn_to(5));
  EXPECT_EQ(flows(network.summary()), (Lines{"5 " + cut + " (ambiguous) a-web/web1 > a-db/db1 tcp/1",
                                             "4 a-db/two (configured) a-web/web1 > a-db/db1 tcp/2",
                                             "3 a-web/anonymous (configured) a-web/web2 > a-web/web1 tcp/3",
                                             "2 <unnamed> (deleted) a-web/web1 > a-db/db1 tcp/4",
                                             "1 gone/ingress.drop (deleted) a-web/web1 > a-db/db1 tcp/5"}));
  EXPECT_EQ(network.summary()->rules[0].rule.sources.size(), 2U);
  EXPECT_EQ(flows(network.summary({.rules = {"a-db/" + name + "y"}})).size(), 1U);
}

TEST(DropSummary, finds_an_acl_whose_name_has_an_escape) {
  LoggedNetwork network(tenant("a") + acl("switches.a-db.acls.odd", R"(log-name = 'a\tb')"));
  network.log(R"(a\tb)", "a-web/web1", "a-db/db1", syn_to(22));
  EXPECT_EQ(flows(network.summary()), Lines{"1 a-db/odd (configured) a-web/web1 > a-db/db1 tcp/22"});
}

TEST(DropSummary, tells_removed_unmanaged_and_unknown_acls_apart) {
  LoggedNetwork network(tenant("a") + acl("switches.a-db.acls.old"));
  network.log("a-db/old", "a-web/web1", "a-db/db1", syn_to(22));
  network.configure(tenant("a"));
  EXPECT_EQ(network.summary()->rules[0].rule.status, RuleStatus::removed);
  for (auto& [uuid, row] : network.rows["ACL"]) row["external_ids"] = ovsdb::Value();
  EXPECT_EQ(network.summary()->rules[0].rule.status, RuleStatus::unmanaged);
  EXPECT_EQ(flows(summarise(network.desired, network::Model(network.desired), network.logs, {})),
            Lines{"1 a-db/old (unknown) a-web/web1 > a-db/db1 tcp/22"});
}

TEST(DropSummary, counts_an_allowed_packet_only_for_audit_mode) {
  const std::string group(60, 'g');
  LoggedNetwork network(
      tenant("a") + "[switches.a-web.ports.long]\nip = \"10.0.1.13\"\nsecurity-groups = \"" + group +
      "\"\n[security-groups." + group + "]\nmode = \"audit\"\ningress = [{ tcp = 80, log = true }]\n");
  network.log("would", "a-web/web1", "a-web/long", syn_to(81));
  network.log("would", "a-web/web1", "a-web/long", syn_to(22));
  network.log("would", "a-web/web1", "a-web/long", syn_to(80));
  std::vector<LoggedFlow>& logged = network.logs[0].flows;
  logged[1].packet.name = logged[2].packet.name = group + "/in";
  logged[2].packet.severity = "info";
  EXPECT_EQ(flows(network.summary()),
            Lines{"1 " + group + "/ingress.would-drop (configured) a-web/web1 > a-web/long tcp/22"});
  EXPECT_EQ(network.summary()->dropped, 0U);
  EXPECT_EQ(network.summary()->would_drop, 1U);
}

TEST(DropSummary, follows_a_floating_ip_and_takes_the_log_of_an_uplink) {
  const std::string tables = R"(
[switches.web]
subnet = "10.0.1.0/24"
router = "edge"
ports = { c = { security-groups = ["g"] }, d = { security-groups = ["g"] } }
[security-groups.g]
log = true
[routers.edge.floating-ips]
"203.0.113.13" = "web/c"
[[routers.edge.uplink]]
physnet = "public"
address = "203.0.113.2/24"
gateway = "203.0.113.1"
nodes = ["n1"]
snat = "auto"
)";
  LoggedNetwork network(tables);
  network.log("g/ingress.drop", "198.51.100.7", "web/c", syn_to(22), 7);
  network.log("g/ingress.drop", "198.51.100.7", "web/d", syn_to(22), 1);
  EXPECT_EQ(network.summary({.addresses = {*Prefix::parse("203.0.113.13")}}).value().dropped, 7U);
  EXPECT_EQ(network.summary().value().unlogged_rules,
            (Lines{"uplink.edge/inbound.drop", "uplink.edge/inbound.spoofed"}));
  EXPECT_EQ(LoggedNetwork(tables + "log = true\n").summary().value().unlogged_rules, Lines{});
}

TEST(DropSummary, filters) {
  LoggedNetwork network(tenant("a") + tenant("b"));
  network.log("a_db/ingress.drop", "a-web/web1", "a-db/db1", syn_to(22), 1);
  network.log("a_db/ingress.drop", "198.51.100.7", "a-db/db1", syn_to(22), 2);
  network.log("b_db/ingress.drop", "b-web/web1", "b-db/db1", syn_to(22), 4);
  network.log("gone/ingress.drop", "b-web/web1", "b-web/web2", syn_to(22), 8);
  const auto count = [&](const Filter& filter) { return network.summary(filter).value().dropped; };
  EXPECT_EQ(count({.ports = {"a-web/web1"}}), 1U);
  EXPECT_EQ(count({.ports = {"a-db-db1", "b-web/web2"}}), 11U);
  EXPECT_EQ(count({.groups = {"@b-db", "gone"}}), 12U);
  EXPECT_EQ(count({.rules = {"a_db/ingress.drop"}}), 3U);
  EXPECT_EQ(count({.addresses = {*Prefix::parse("198.51.100.0/24")}}), 2U);
  EXPECT_EQ(count({.ports = {"b-web/web1"}, .groups = {"a-db"}}), 0U);
  EXPECT_EQ(flows(network.summary({.ports = {"a-db/db11"}})),
            Lines{"--port: there is no port `a-db/db11`; did you mean `a-db/db1`?"});
  EXPECT_FALSE(network.summary({.groups = {"nothing"}}));
  EXPECT_FALSE(network.summary({.rules = {"a_db/nothing"}}));
}

constexpr const char* kAudit = "mode = \"audit\"\negress = []\n";
constexpr const char* kIn = "a_db/ingress.would-drop";
constexpr const char* kOut = "a_db/egress.would-drop";

TEST(SuggestedRules, name_a_group_only_if_all_its_ports_were_seen) {
  LoggedNetwork network(tenant("a", kAudit) + tenant("b"));
  for (const char* from : {"a-web/web1", "a-web/web2"})
    for (const int port : {80, 81, 5432, 5433, 5434}) network.log(kIn, from, "a-db/db1", syn_to(port));
  network.log(kIn, "a-web/web2", "a-db/db1", "icmp,icmp_type=8");
  for (const char* fields : {"udp,tp_src=123,tp_dst=123", "ip,nw_proto=47", "ip,nw_proto=50"})
    network.log(kOut, "a-db/db1", "198.51.100.7", fields);
  EXPECT_EQ(suggested(network),
            (Lines{"from @a-web: tcp/80 tcp/81 tcp/5432-5434", "from a-web/web2: icmp; all ICMP types",
                   "to 198.51.100.7: udp/123 protocol/47", "to 198.51.100.7: protocol/50"}));
}

TEST(SuggestedRules, say_where_they_are_wider_than_the_traffic) {
  LoggedNetwork network(tenant("a", kAudit) + "[switches.a-db.ports.db2]\nsecurity-groups = \"a-db\"\n");
  for (int host = 1; host <= 17; ++host)
    network.log(kIn, "198.51.100." + std::to_string(host), "a-db/db1", syn_to(443));
  EXPECT_EQ(suggested(network),
            Lines{"from 198.51.100.0/27: tcp/443; all of 198.51.100.0/27, but 17 addresses were seen; "
                  "the group has 2 ports, but some of this traffic was seen at only 1"});
}

TEST(SuggestedRules, merge_addresses_only_within_a_subnet) {
  // The first rule for 17 addresses, or `count`, and one stray address.
  const auto rule_for = [](const std::string& before, const std::string& after, int count = 17) {
    LoggedNetwork network(tenant("a", kAudit) + "[switches.wide]\nsubnet = \"10.8.0.0/16\"\n");
    network.log(kIn, "203.0.113.7", "a-db/db1", syn_to(443));
    for (int at = 1; at <= count; ++at)
      network.log(kIn, fmt::format("{}{}{}", before, at, after), "a-db/db1", syn_to(443));
    return suggested(network).at(0);
  };
  EXPECT_TRUE(rule_for("10.0.7.", "", 16).ends_with(" 10.0.7.15 10.0.7.16 203.0.113.7: tcp/443"));
  EXPECT_TRUE(rule_for("10.0.7.", "").starts_with("from 10.0.7.0/27 203.0.113.7: tcp/443; all of"));
  EXPECT_TRUE(rule_for("10.8.", ".1").starts_with("from 10.8.0.0/19 203.0.113.7: tcp/443; all of"));
  EXPECT_TRUE(rule_for("10.9.", ".1", 200).ends_with(" 10.9.200.1 203.0.113.7: tcp/443"));
  EXPECT_TRUE(rule_for("198.18.", ".1", 99).ends_with(" 198.18.99.1 203.0.113.7: tcp/443"));
  EXPECT_TRUE(rule_for("198.18.", ".1", 100).starts_with("from 0.0.0.0/0: tcp/443; EVERY IPv4 address"));
}

TEST(SuggestedRules, and_the_summary_report_unlisted_packets_of_the_selected_rules) {
  LoggedNetwork network(tenant("a", kAudit) + tenant("b"));
  network.log(kIn, "a-web/web1", "a-db/db1", "unlisted", 3);
  EXPECT_EQ(
      suggested(network),
      Lines{
          "No rule for 3 packets: the log has too many different flows to list them; use a later --since."});
  EXPECT_EQ(network.summary()->problems.at("n1"), Lines{"the log has too many different flows, so 3 packets "
                                                        "are counted only by rule; use a later --since"});
  EXPECT_TRUE(network.summary({.groups = {"b-db"}})->is_complete());
}

TEST(SuggestedRules, leave_out_replies_but_keep_old_connections) {
  LoggedNetwork network(tenant("a", kAudit));
  for (const char* fields :
       {"tcp,tp_src=40000,tp_dst=5432,tcp_flags=ack", "tcp,tp_src=40000,tp_dst=50000,tcp_flags=syn",
        "tcp,tp_src=443,tp_dst=41000,tcp_flags=psh|ack", "tcp,tp_src=443,tp_dst=900,tcp_flags=syn|ack",
        "icmp,icmp_type=0", "udp,nw_frag=later", "udp,tp_src=40000,tp_dst=0"})
    network.log(kIn, "a-web/web1", "a-db/db1", fields);
  const Lines lines = suggested(network);
  ASSERT_EQ(lines.size(), 5U);
  EXPECT_TRUE(lines[4].starts_with("No SYN was seen for ingress tcp/5432. The packets may be replies"))
      << lines[4];
  EXPECT_EQ(lines[0], "from a-web/web1: tcp/5432 tcp/50000");
  EXPECT_TRUE(lines[1].starts_with("No rule for 3 packets: they look like replies")) << lines[1];
}

TEST(SuggestedRules, need_a_first_packet_where_every_reply_is_logged) {
  LoggedNetwork network(tenant("a", kAudit) +
                        "[switches.a-db.acls.stateless]\ndirection = \"to-lport\"\npriority = 2000\n"
                        "match = \"tcp.dst == 23\"\naction = \"drop\"\n");
  network.log(kIn, "a-web/web1", "a-db/db1", syn_to(5432));
  network.log(kIn, "a-web/web1", "a-db/db1", "udp,tp_src=2000,tp_dst=53");
  for (const char* fields : {"tcp,tp_src=2049,tp_dst=800,tcp_flags=ack", "udp,tp_src=53,tp_dst=2000",
                             "udp,tp_src=51820,tp_dst=40000"})
    network.log(kOut, "a-db/db1", "a-web/web1", fields);
  const Lines lines = suggested(network);
  ASSERT_EQ(lines.size(), 2U);
  EXPECT_EQ(lines[0], "from a-web/web1: tcp/5432 udp/53");
}

TEST(SuggestedRules, leave_out_what_the_configuration_admits_by_now) {
  LoggedNetwork network(tenant("a", kAudit));
  network.log(kIn, "a-web/web1", "a-db/db1", syn_to(5432));
  const auto with = [&](const std::string& rule) {
    network.configure("[address-sets.some]\naddresses = [\"10.0.1.8/30\"]\n" +
                      tenant("a", kAudit + ("ingress = [" + rule + "]")));
    return suggested(network);
  };
  for (const char* rule :
       {"{}", R"({ from = "*", protocol = 6 })", R"({ from = "@a-web", tcp = "5000-6000" })",
        R"({ from = "a-web/*" })", R"({ from = "a-web/web1" })", R"({ from = "$some" })",
        R"({ from = "10.0.0.0/8" })"})
    EXPECT_EQ(with(rule), Lines{"No rule for 1 packet: the configured rules admit them by now."}) << rule;
  for (const char* rule :
       {"{ udp = 5432 }", R"({ from = "a-web/web2" })", R"({ from = "@a-db" })", R"({ from = "::/0" })"})
    EXPECT_EQ(with(rule), Lines{"from a-web/web1: tcp/5432"}) << rule;
  network.configure(tenant("a"));
  EXPECT_EQ(suggested(network), Lines()) << "the group is enforced now";
}

}  // namespace
}  // namespace kiln::drops::summary_test
