#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "catalog/catalog.h"
#include "config/load_for_test.h"
#include "model/row.h"
#include "model/spec.h"

namespace kiln::config::dns_bypass_test {
namespace {

using Matches = std::map<std::string, std::string>;
using ::testing::IsEmpty;

/// The switch's ACLs against the bypass by their role, each without its test of the port numbers.
Matches acls_of(const std::string& group, const std::string& more = "") {
  const Loaded loaded =
      in_memory::load_tables("[routers.r]\n[security-groups.g]\n" + group +
                             "\n[switches.s]\nsubnet = '10.0.1.0/24'\nrouter = 'r'\nports.open = {}\n"
                             "ports.member = { mac = '02:00:00:00:00:01', security-groups = 'g' }\n" +
                             more);
  EXPECT_TRUE(loaded.desired) << group;
  const Desired desired = loaded.desired.value_or(Desired{});
  const std::string prefix = "s/dns-bypass.";
  const std::string ports = "udp.src == 53 && udp.dst == 53 && ";
  Matches found;
  for (const auto& [key, acl] : desired.rows_of(catalog::switch_acl()))
    if (key.starts_with(prefix)) {
      EXPECT_THAT(acl.text("match"), testing::StartsWith(ports));
      found[key.substr(prefix.size())] = acl.text("action") + ' ' + acl.text("match").substr(ports.size());
    }
  if (const RowSpec* const set = desired.find(catalog::address_set(), "dns_bypass.s"))
    for (const std::string& mac : set->texts("addresses")) found["set"] += mac;
  return found;
}

TEST(DnsBypass, IsClosedForTheMembersThatNoRuleOpensItFor) {
  const Matches closed{{"drop", "drop eth.dst == $dns_bypass.s"}, {"set", "02:00:00:00:00:01"}};
  EXPECT_EQ(acls_of("ingress = []"), closed);
  EXPECT_EQ(acls_of("ingress = [{ tcp = 53, udp = [52, '54-99'], icmp = true }]"), closed);
}

TEST(DnsBypass, StaysOpenWhereTheGroupsDropNothing) {
  EXPECT_THAT(acls_of("ingress = [{ udp = '50-60' }]"), IsEmpty());
  EXPECT_THAT(acls_of("ingress = [{}]"), IsEmpty());
  EXPECT_THAT(acls_of("ingress = []\nmode = 'audit'"), IsEmpty());
  EXPECT_THAT(acls_of("ingress = []", "dns = false"), IsEmpty());
  EXPECT_THAT(
      acls_of("ingress = []",
              "acls.own = { direction = 'to-lport', priority = 2000, match = 'udp', action = 'allow' }"),
      IsEmpty());
}

TEST(DnsBypass, DropsBroadcastsOnlyIfNoPortAdmitsThem) {
  EXPECT_EQ(acls_of("ingress = []", "security-groups = 'g'").at("drop"),
            "drop (eth.dst == $dns_bypass.s || eth.mcast)");
}

TEST(DnsBypass, GivesWayToAnAclOfItsName) {
  const Matches acls =
      acls_of("ingress = []",
              "acls.'dns-bypass.drop' = { direction = 'from-lport', priority = 5, action = 'drop', "
              "match = 'udp.src == 53 && udp.dst == 53 && ip6' }");
  EXPECT_EQ(acls.at("drop"), "drop ip6");
  EXPECT_EQ(acls.at("drop_"), "drop eth.dst == $dns_bypass.s");
}

TEST(DnsBypass, SparesTheSendersOfARule) {
  const Matches acls = acls_of("ingress = [{ from = '10.0.7.0/24', udp = 53 }]");
  ASSERT_EQ(acls.size(), 2U);
  EXPECT_EQ(acls.at("limit"), "drop eth.dst == 02:00:00:00:00:01");
  EXPECT_THAT(acls.at("rules"),
              testing::StartsWith("allow eth.dst == 02:00:00:00:00:01 && ip4.src == 10.0.7.0/24"));
}

}  // namespace
}  // namespace kiln::config::dns_bypass_test
