#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <variant>
#include <vector>

#include "catalog/catalog.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "model/row.h"
#include "model/spec.h"

// The endpoints and protocols of rules, the lists that become several rows, and `outbound`.

namespace kiln::config::endpoints_test {
namespace {

using in_memory::findings;
using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::Pair;
using ::testing::StartsWith;

const std::string kNetwork = R"(
[routers.r]
[switches.s]
subnet = ["10.0.1.0/29", "fd00:1::/64"]
router = "r"
dns-servers = "192.0.2.53"
ports.a = { ip = ["10.0.1.2", "fd00:1::2"], security-groups = "g", dns-name = ["www", "shop"] }
ports.b = { ip = ["10.0.1.3", "fd00:1::3"], security-groups = "g" }
[address-sets.offices]
addresses = ["198.51.100.0/24", "2001:db8::/48"]
)";

Loaded with(const std::string& tables) {
  return in_memory::load_tables(in_memory::kNode + kNetwork + tables);
}

RowSpec row(const Loaded& loaded, const RowKind& kind, const std::string& key) {
  const RowSpec* found = loaded.desired ? loaded.desired->find(kind, key) : nullptr;
  EXPECT_NE(found, nullptr) << key << ' ' << testing::PrintToString(findings(loaded));
  return found == nullptr ? RowSpec(kind) : *found;
}

/// The match of a group's only rule, "" if it has no ACL, or else the first finding.
std::string match_of(const std::string& rule) {
  const Loaded loaded = with("[security-groups.g]\ningress = [" + rule + ']');
  if (!loaded.desired) return findings(loaded).front();
  for (const auto& [key, acl] : loaded.desired->rows_of(catalog::acl()))
    if (key.starts_with("g/ingress.") && number_of(acl.at("priority")) == 1002)
      return acl.text("match").substr(17);
  return "";
}

TEST(RuleEndpoints, exceptions_are_subtracted) {
  EXPECT_EQ(match_of("{ from = '10.0.1.0/29', except = 's/a' }"),
            "ip4.src == {10.0.1.0/31, 10.0.1.3, 10.0.1.4/30}");
  EXPECT_EQ(match_of("{ from = '@g', except = 's/a' }"), "(ip4.src == 10.0.1.3 || ip6.src == fd00:1::3)");
  EXPECT_EQ(match_of("{ from = '$offices', except = ['198.51.100.0/25', '::/0'] }"),
            "ip4.src == 198.51.100.128/25");
  EXPECT_EQ(match_of("{ except = '0.0.0.0/1' }"), "(ip4.src == 128.0.0.0/1 || ip6)");
  EXPECT_EQ(match_of("{ from = 's/a', except = '@g' }"), "");
  EXPECT_THAT(match_of("{ except = 's/a' }"),
              AllOf(HasSubstr("fe00::/9"), HasSubstr("fec0::/10"), Not(HasSubstr("fe80"))));
  EXPECT_THAT(match_of("{ except = 's/c' }"), StartsWith("unknown-reference"));
}

TEST(RuleEndpoints, icmp_takes_types) {
  EXPECT_EQ(match_of("{ icmp = 'echo-request' }"), "ip && (icmp4.type == 8 || icmp6.type == 128)");
  EXPECT_EQ(match_of("{ icmp = 8 }"), "ip && icmp4.type == 8");
  EXPECT_EQ(match_of("{ icmp = [0, 'packet-too-big', 128] }"),
            "ip && (icmp4.type == 0 || icmp6.type == {128, 2})");
  for (const char* const bad : {"256", "-1", "'ping'", "[]", "1.5", "[true]"})
    EXPECT_THAT(match_of(std::string("{ icmp = ") + bad + " }"), HasSubstr(": `icmp` in")) << bad;
  EXPECT_THAT(findings(with("[security-groups.g]\n[[checks]]\nfrom = 's/a'\nto = 's/b'\nicmp = 3")),
              ElementsAre(HasSubstr("only echo requests")));
}

TEST(RuleEndpoints, outside_has_no_logical_network) {
  const Loaded loaded = with("[security-groups.g]\ningress = [{ from = 'outside' }]");
  EXPECT_THAT(row(loaded, catalog::acl(), "g/ingress.all.from:outside").text("match"),
              HasSubstr("(ip4.src == $outside.edge || ip6.src == $outside.edge.ip6)"));
  EXPECT_THAT(row(loaded, catalog::address_set(), "outside.edge").texts("addresses"),
              AllOf(Contains("10.0.1.8/29"), Contains("192.0.0.0/3"), Not(Contains("10.0.1.0/29"))));
}

TEST(RuleEndpoints, a_dynamic_address_is_not_outside_and_cannot_be_subtracted) {
  const std::string dynamic =
      "[switches.d]\nother-config.subnet = '128.0.0.0/24'\nports.p = { addresses = ['dynamic'], "
      "security-groups = 'g' }\n[security-groups.g]\n";
  EXPECT_THAT(row(with(dynamic + "ingress = [{ from = 'outside' }]"), catalog::address_set(), "outside.edge")
                  .texts("addresses"),
              Contains("128.0.1.0/24"));
  EXPECT_THAT(findings(with(dynamic + "ingress = [{ from = '@g', except = 's/a' }]")),
              ElementsAre(HasSubstr("addresses of port `d/p`")));
}

TEST(SplitRows, a_set_with_both_versions_serves_rules_and_plain_matches) {
  EXPECT_EQ(match_of("{ from = '$offices' }"), "(ip4.src == $offices || ip6.src == $offices.ip6)");
  const Loaded loaded = with(
      "[security-groups.g]\n[switches.s.acls.x]\ndirection = 'to-lport'\npriority = 2000\naction = 'drop'\n"
      "match = 'ip4.src == $offices || ip6.src == {$offices, ::1} || ip6.dst == $offices'");
  EXPECT_EQ(row(loaded, catalog::switch_acl(), "s/x").text("match"),
            "ip4.src == $offices || ip6.src == {$offices.ip6, ::1} || ip6.dst == $offices.ip6");
  EXPECT_THAT(row(loaded, catalog::address_set(), "offices").texts("addresses"),
              ElementsAre("198.51.100.0/24"));
  EXPECT_THAT(row(loaded, catalog::address_set(), "offices.ip6").texts("addresses"),
              ElementsAre("2001:db8::/48"));
}

TEST(SplitRows, a_load_balancer_has_a_row_for_each_protocol_and_one_name) {
  const Loaded loaded = with(
      "[security-groups.g]\n[port-groups.x]\n[load-balancer-groups.all]\nload-balancers = ['ns']\n"
      "[load-balancers.ns]\nrouter = 'r'\nprotocol = ['udp', 'tcp']\nvips.'10.0.9.53:53' = '@g'\ndns-name = "
      "'ns'");
  EXPECT_EQ(row(loaded, catalog::load_balancer(), "ns").text("protocol"), "tcp");
  EXPECT_EQ(row(loaded, catalog::load_balancer(), "ns+udp").text("protocol"), "udp");
  EXPECT_THAT(row(loaded, catalog::logical_router(), "r").texts("load-balancers"),
              ElementsAre("ns", "ns+udp"));
  EXPECT_THAT(row(loaded, catalog::load_balancer_group(), "all").texts("load-balancers"),
              ElementsAre("ns", "ns+udp"));
  EXPECT_THAT(std::get<TextMap>(row(loaded, catalog::dns(), "router.r").at("records")),
              AllOf(Contains(Pair("ns.s.internal", "10.0.9.53")),
                    Contains(Pair("shop.s.internal", "10.0.1.2 fd00:1::2")),
                    Contains(Pair("2.1.0.10.in-addr.arpa", "www.s.internal"))));
  EXPECT_THAT(findings(with("[security-groups.g]\n[load-balancers.l]\nrouter = 'r'\nvips.'10.0.9.1:80' = "
                            "'s/b'\ndns-name = 'shop'")),
              ElementsAre(HasSubstr("would both have the DNS name shop.s.internal")));
}

TEST(Outbound, refuses_what_it_cannot_filter) {
  const auto problems = [](const std::string& keys) {
    std::vector<std::string> all =
        findings(with("[security-groups.g]\n[[routers.r.uplink]]\nphysnet = 'p'\nnodes = 'n1'\n"
                      "address = ['203.0.113.2/24', '2001:db8:f::2/64']\n" +
                      keys));
    std::erase_if(all, [](const std::string& text) { return !text.contains("bound`"); });
    return all;
  };
  const std::string vip = "\n[load-balancers.l]\nrouter = 'r'\nvips.'[2001:db8:f::80]:80' = 's/b'";
  EXPECT_THAT(problems("outbound = '::/0'"), IsEmpty());
  for (const char* const around :
       {"[routers.r.routes.x]\nip-prefix = 'fd00:1::80/121'\nnexthop = 'fd00:1::2'",
        "[routers.r.policies.x]\npriority = 9\nmatch = 'ip6'\naction = 'reroute'\nnexthops = ['fd00:1::2']",
        "[routers.r.floating-ips]\n'fd00:1::77' = 's/b'",
        "[load-balancers.l]\nrouter = 'r'\nvips.'[fd00:1::2]:80' = 's/b'",
        "[switches.v]\nsubnet = 'fd00:2::/64'\nrouter = 'r'\nphysnet = 'lan'"})
    EXPECT_THAT(problems(std::string("outbound = '::/0'\n") + around),
                ElementsAre(StartsWith("conflicting-settings")))
        << around;
  EXPECT_THAT(problems("outbound = '::/0'\ngateway = '2001:db8:f::1'"), IsEmpty());
  EXPECT_THAT(problems("outbound = '::/0'\nsource-check = false"), ElementsAre(HasSubstr("forged source")));
  EXPECT_THAT(problems("outbound = 'fd00:9::/64'"), ElementsAre(StartsWith("bad-address")));
  EXPECT_THAT(problems("outbound = '::/0'" + vip),
              ElementsAre(HasSubstr("2001:db8:f::80 leads to fd00:1::3")));
  EXPECT_THAT(problems("outbound = '::/0'\ninbound = 'fd00:1::3'" + vip), IsEmpty());
}

}  // namespace
}  // namespace kiln::config::endpoints_test
