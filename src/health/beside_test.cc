#include "health/beside.h"

#include "health/network_parts.h"
#include "resources/nb/roster.h"
#include "resources/resource_for_test.h"

namespace kiln::health::beside_test {

using namespace resources;

namespace {

ovsdb::Value owned(const std::string& resource) {
  return ids({{kOwnerKey, "edge:" + resource}});
}

/// Switch ls1 with port vm1 is kiln's, the switch `theirs` somebody else's.
class BesideTest : public testing::Test {
 protected:
  void SetUp() override {
    port_of(bench_.desired, "ls1/vm1");
    switches_ = {{row(1),
                  {{"name", "ls1"},
                   {"external_ids", owned("logical-switch/ls1")},
                   {"ports", ovsdb::Value::set({row(3), row(4)})}}},
                 {row(2), {{"name", "theirs"}, {"ports", ovsdb::Value(row(5))}}}};
    ports_ = {{row(3),
               {{"name", "ls1-vm1"},
                {"external_ids", owned("logical-switch-port/ls1/vm1")},
                {"addresses", "02:AC:10:ff:00:11 172.16.255.11"}}},
              {row(4), {{"name", "more"}, {"addresses", "02:ac:10:ff:00:99 172.16.255.99"}}},
              {row(5), {{"name", "other"}, {"addresses", "02:ac:10:ff:00:11 172.16.255.11"}}}};
  }

  void add_acl(const Uuid& uuid, const std::string& action, std::int64_t priority) {
    acls_[uuid] = {{"action", action}, {"direction", "to-lport"}, {"match", "ip4"}, {"priority", priority}};
  }
  const Context context() {
    bench_.see_rows(kCluster, Database::northbound, "Logical_Switch", switches_);
    bench_.see_rows(kCluster, Database::northbound, "Logical_Switch_Port", ports_);
    bench_.see_rows(kCluster, Database::northbound, "ACL", acls_);
    bench_.see_rows(kCluster, Database::northbound, "Port_Group", groups_);
    return {bench_.desired, bench_.placement, bench_.facts};
  }
  std::string listed() {
    std::string text;
    for (const Beside& one : beside(context()))
      text += (one.on_ours ? "on kiln's: " : "") + one.kind + ' ' + one.text + '\n';
    return text;
  }
  std::vector<Finding> obstacles() {
    std::vector<Finding> troubles;
    std::vector<std::string> unchecked;
    add_rule_troubles(context(), troubles, unchecked);
    return troubles;
  }
  std::string told() {
    std::string text;
    for (const Finding& trouble : obstacles()) text += to_text(trouble) + '\n';
    return text;
  }

  Bench bench_;
  ovsdb::Table switches_;
  ovsdb::Table ports_;
  ovsdb::Table acls_;
  ovsdb::Table groups_;
};

TEST_F(BesideTest, what_others_have_is_listed_and_no_trouble) {
  switches_[row(2)]["acls"] = ovsdb::Value(row(6));
  add_acl(row(6), "drop", 1000);
  bench_.see_rows(kCluster, Database::northbound, "Logical_Router", {{row(7), {{"name", "lr0"}}}});
  bench_.see_rows("n1", Database::open_vswitch, "Bridge",
                  {{row(8), {{"name", "br-int"}, {"ports", ovsdb::Value::set({row(1), row(2), row(3)})}}},
                   {row(9), {{"name", "br-ex"}}}});
  bench_.see_rows(
      "n1", Database::open_vswitch, "Port",
      {{row(1), {{"name", "br-int"}}},
       {row(2), {{"name", "tap0"}}},
       {row(3), {{"name", "ovn-n2-0"}, {"external_ids", ids({{"ovn-chassis-id", "n2@10.0.1.12"}})}}}});
  EXPECT_EQ(listed(),
            "ACL on theirs: drop, priority 1000, to-lport, ip4\n"
            "bridge br-ex on n1\n"
            "on kiln's: bridge port tap0 on br-int (n1)\n"
            "logical router lr0\n"
            "logical switch theirs\n"
            "on kiln's: logical switch port more on ls1\n"
            "logical switch port other on theirs\n");
  EXPECT_EQ(told(), "");
}

TEST_F(BesideTest, what_is_set_on_kilns_own_rows_is_named_with_what_it_does) {
  switches_.erase(row(2));
  ports_.erase(row(4));
  ports_.erase(row(5));
  switches_[row(1)]["other_config"] = ids({{"mcast_snoop", "true"}});
  switches_[row(1)]["qos_rules"] = ovsdb::Value::set({row(6), row(7)});
  ports_[row(3)]["dhcpv4_options"] = ovsdb::Value(row(8));
  EXPECT_EQ(listed(),
            "on kiln's: DHCP option set on ls1-vm1: answers the port's DHCP requests\n"
            "on kiln's: QoS rule on ls1: rate-limits or marks matching traffic\n"
            "on kiln's: QoS rule on ls1: rate-limits or marks matching traffic\n"
            "on kiln's: other_config key on ls1: mcast_snoop = true\n");
  EXPECT_EQ(told(), "");
}

TEST_F(BesideTest, what_kiln_has_set_there_is_its_own) {
  switches_.erase(row(2));
  ports_.erase(row(4));
  ports_.erase(row(5));
  switches_[row(1)]["other_config"] = ids({{"mcast_snoop", "true"}});
  switch_of(bench_.desired, "ls1")["other-config"] = TextMap{{"mcast_snoop", "true"}};
  ports_[row(3)]["dhcpv4_options"] = ovsdb::Value(row(8));
  bench_.see_rows(kCluster, Database::northbound, "DHCP_Options",
                  {{row(8), {{"external_ids", ids({{kOwnerKey, "edge:dhcp-options/office"}})}}}});
  EXPECT_EQ(listed(), "");
}

TEST_F(BesideTest, an_acl_that_drops_on_a_switch_of_kilns_is_a_trouble) {
  switches_[row(1)]["acls"] = ovsdb::Value::set({row(6), row(7)});
  add_acl(row(6), "drop", 1001);
  add_acl(row(7), "allow-related", 1000);
  EXPECT_EQ(told(),
            "logical-switch/ls1 on cluster: an unmanaged ACL on ls1 drops traffic, and no allow rule comes "
            "before it: drop, priority 1001, to-lport, ip4\n");
  // A policy: some are let through, the rest is dropped.
  add_acl(row(6), "drop", 999);
  EXPECT_EQ(told(), "");
}

TEST_F(BesideTest, an_acl_of_a_port_group_counts_where_a_port_of_kilns_is_in_it) {
  add_acl(row(6), "reject", 1);
  groups_[row(7)] = {{"name", "web"}, {"acls", ovsdb::Value(row(6))}, {"ports", ovsdb::Value(row(5))}};
  EXPECT_EQ(told(), "");
  groups_[row(7)]["ports"] = ovsdb::Value(row(3));
  EXPECT_EQ(told(),
            "logical-switch/ls1 on cluster: an unmanaged ACL on port group web drops traffic, and no allow "
            "rule comes before it: reject, priority 1, to-lport, ip4\n");
  EXPECT_EQ(obstacles().at(0).fix, "run `ovn-nbctl remove Port_Group " + row(7).text() + " acls " +
                                       row(6).text() + "`; to keep it instead, run `ovn-nbctl set ACL " +
                                       row(6).text() + " external_ids:kiln-meant=true`");
}

TEST_F(BesideTest, an_acl_that_is_said_to_be_meant_is_no_trouble) {
  switches_[row(1)]["acls"] = ovsdb::Value::set({row(6), row(7)});
  add_acl(row(6), "drop", 1001);
  add_acl(row(7), "reject", 1000);
  acls_[row(6)]["external_ids"] = ids({{"kiln-meant", "true"}});
  EXPECT_EQ(told(),
            "logical-switch/ls1 on cluster: an unmanaged ACL on ls1 drops traffic, and no allow rule comes "
            "before it: reject, priority 1000, to-lport, ip4\n");
  acls_[row(7)]["external_ids"] = ids({{"kiln-meant", "true"}});
  EXPECT_EQ(told(), "");
}

TEST_F(BesideTest, an_option_that_drops_what_no_acl_allows_counts_where_there_is_an_acl) {
  const auto see_option = [&](const std::string& value) {
    bench_.see(kCluster, RowsLook{Database::northbound, "NB_Global", {"options"}},
               RowsSeen(ovsdb::Table{{row(9), {{"options", ids({{"default_acl_drop", value}})}}}}));
  };
  see_option("true");
  EXPECT_EQ(told(), "");
  switches_[row(1)]["acls"] = ovsdb::Value(row(6));
  add_acl(row(6), "allow-related", 1000);
  acls_[row(6)]["external_ids"] = ids({{"kiln-meant", "true"}});
  EXPECT_EQ(told(),
            "logical-switch/ls1 on cluster: options:default_acl_drop of NB_Global is true, and ls1 has ACLs: "
            "traffic that no ACL allows is dropped\n");
  bench_.see(kCluster, roster_look(),
             RowsSeen(ovsdb::Table{{row(9), {{"external_ids", ids({{"kiln-meant", "true"}})}}}}));
  EXPECT_EQ(told(), "");
  bench_.see(kCluster, roster_look(), RowsSeen(ovsdb::Table{{row(9), {}}}));
  see_option("false");
  EXPECT_EQ(told(), "");
}

}  // namespace
}  // namespace kiln::health::beside_test
