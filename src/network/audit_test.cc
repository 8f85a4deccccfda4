#include "network/audit.h"

#include <gtest/gtest.h>

#include "base/text.h"
#include "network/rows_for_test.h"

namespace kiln::network::audit_test {
namespace {

using Texts = std::vector<std::string>;

/// Switch `web` with one port, and a router without links.
class AuditTest : public testing::Test {
 protected:
  AuditTest() {
    desired_.row(catalog::logical_switch(), "web");
    desired_.row(catalog::logical_router(), "r");
    add(catalog::logical_switch_port(), "web/a", {{"addresses", Texts{"02:00:00:00:00:01 10.0.0.11"}}});
    add(catalog::logical_router_port(), "r/p",
        {{"mac", "02:00:00:00:01:01"}, {"networks", Texts{"10.0.0.1/24"}}});
  }

  void add(const RowKind& kind, const std::string& key, const RowValues& values) {
    for (const auto& [name, value] : values) desired_.row(kind, key)[name] = value;
  }
  void add_acl(const std::string& name, int priority, const std::string& match, const std::string& action) {
    add(catalog::switch_acl(), "web/" + name,
        {{"direction", "to-lport"}, {"priority", priority}, {"match", match}, {"action", action}});
  }
  std::string slugs() const {
    Texts found;
    for (const AuditedCause& finding : audit(tables_of(desired_, false)).findings)
      found.push_back((finding.severity == Health::fail ? "" : "?") + finding.slug);
    return join(found, " ");
  }

  Desired desired_;
};

TEST_F(AuditTest, each_malformed_address_is_one_error) {
  const Desired sound = desired_;
  EXPECT_EQ(slugs(), "");
  for (const auto& [kind, key, values] : std::vector<std::tuple<const RowKind*, std::string, RowValues>>{
           {&catalog::logical_router_port(), "r/p", {{"mac", "zz"}}},
           {&catalog::logical_router_port(), "r/p", {{"networks", Texts{"10.0.0.1/40"}}}},
           {&catalog::logical_switch_port(), "web/a", {{"addresses", Texts{"02:00:00:00:00:01 10.0.0.300"}}}},
           {&catalog::logical_switch_port(), "web/a", {{"addresses", Texts{"10.0.0.11"}}}},
           {&catalog::static_route(), "r/x", {{"ip-prefix", "banana"}, {"nexthop", "10.0.0.9"}}},
           {&catalog::static_route(), "r/x", {{"ip-prefix", "0.0.0.0/0"}, {"nexthop", "apple"}}}}) {
    desired_ = sound;
    add(*kind, key, values);
    EXPECT_EQ(slugs(), "bad-address") << key << ' ' << values.begin()->first;
  }
}

TEST_F(AuditTest, unusual_addresses_are_valid) {
  add(catalog::logical_switch_port(), "web/b",
      {{"addresses", Texts{"02:00:00:00:00:02 10.0.0.12/24 fd00::2", "unknown"}}});
  add(catalog::logical_switch_port(), "web/c", {{"addresses", Texts{"02:00:00:00:00:03"}}});
  add(catalog::static_route(), "r/x", {{"ip-prefix", "10.9.0.0/255.255.0.0"}, {"nexthop", "discard"}});
  EXPECT_EQ(slugs(), "");
}

TEST_F(AuditTest, a_port_may_borrow_the_address_of_its_router) {
  const auto add_port = [&](const char* network) {
    add(catalog::logical_router_port(), "r/peering",
        {{"mac", "02:00:00:00:0f:01"}, {"networks", Texts{network}}});
  };
  add_port("10.0.0.1/32");
  EXPECT_FALSE(slugs().contains("router-networks-overlap"));
  add_port("10.0.0.2/32");
  EXPECT_TRUE(slugs().contains("router-networks-overlap"));
}

TEST_F(AuditTest, an_address_set_can_disable_its_acl) {
  add_acl("deny", 1, "ip4.src == $bad", "drop");
  add(catalog::address_set(), "bad", {{"addresses", Texts{"10.0.0.1", "10.0.0.300"}}});
  EXPECT_EQ(slugs(), "bad-address");
  add(catalog::address_set(), "bad", {{"addresses", Texts{"10.0.0.1", "fd00::1"}}});
  EXPECT_EQ(slugs(), "bad-match");
}

TEST_F(AuditTest, a_mac_beside_unknown_is_the_address_of_its_port) {
  add(catalog::logical_switch_port(), "web/b", {{"addresses", Texts{"02:00:00:00:00:01", "unknown"}}});
  EXPECT_EQ(slugs(), "duplicate-mac");
}

TEST_F(AuditTest, address_pairs_may_share_a_mac_that_is_not_a_ports_own) {
  add(catalog::logical_switch_port(), "web/b",
      {{"addresses", Texts{"02:00:00:00:00:02 10.0.0.12", "02:00:00:00:00:99"}}});
  add(catalog::logical_switch_port(), "web/c",
      {{"addresses", Texts{"02:00:00:00:00:03 10.0.0.13", "02:00:00:00:00:99"}}});
  EXPECT_EQ(slugs(), "");
  add(catalog::logical_switch_port(), "web/a", {{"addresses", Texts{"02:00:00:00:00:99 10.0.0.11"}}});
  EXPECT_EQ(slugs(), "?duplicate-mac");
}

TEST_F(AuditTest, the_order_of_backends_is_no_conflict) {
  add(catalog::load_balancer(), "one", {{"vips", TextMap{{"10.0.0.80:80", "10.0.0.2:80,10.0.0.3:80"}}}});
  add(catalog::load_balancer(), "two", {{"vips", TextMap{{"10.0.0.80:80", "10.0.0.3:80,10.0.0.2:80"}}}});
  add(catalog::logical_switch(), "web", {{"load-balancers", Texts{"one", "two"}}});
  EXPECT_EQ(slugs(), "");
  add(catalog::load_balancer(), "two", {{"vips", TextMap{{"10.0.0.80:80", "10.0.0.3:80"}}}});
  EXPECT_EQ(slugs(), "duplicate-ip");
}

TEST_F(AuditTest, a_stateless_acl_applies_below_a_stateful_one) {
  add_acl("udp", 3000, "udp", "allow-related");
  add_acl("dns", 2000, "udp.dst == 53", "allow-stateless");
  EXPECT_EQ(slugs(), "");
  add_acl("dns", 2000, "udp.dst == 53", "allow");
  EXPECT_EQ(slugs(), "?shadowed-acl");
}

}  // namespace
}  // namespace kiln::network::audit_test
