#include "health/networks.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "health/network_for_test.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/context.h"

// What needs nodes. tests/sandbox/network_health.bats tests the rest with real daemons.

namespace kiln::health::networks_test {
namespace {

using Texts = std::vector<std::string>;

class NetworksTest : public testing::Test, public LiveDeployment {
 protected:
  void SetUp() override {
    port_ = manage(catalog::logical_switch_port(), "a/vm", {}, {{"up", true}});
    switch_ = manage(catalog::logical_switch(), "a", {}, {{"ports", port_}});
    WorkloadSpec& workload = desired.workloads["vm"];
    workload.name = "vm";
    workload.node = "n2";
    workload.port = "a/vm";
    workload.places.self = {.file = "kiln.toml", .line = 7};
  }

  void plug(const HostName& node) {
    insert(Database::open_vswitch, "Interface",
           {{"external_ids", ovsdb::Value::string_map({{"iface-id", "a-vm"}})}}, node);
  }
  void map(const HostName& node, const std::string& mappings) {
    insert(Database::open_vswitch, "Open_vSwitch",
           {{"external_ids", ovsdb::Value::string_map({{"ovn-bridge-mappings", mappings}})}}, node);
    insert(Database::open_vswitch, "Bridge", {{"name", "br-ex"}}, node);
  }
  void add_localnet(const std::string& physnet) {
    manage(catalog::logical_switch_port(), "a/" + physnet,
           {{"type", "localnet"}, {"options", TextMap{{"network_name", physnet}}}}, {});
  }
  void add_acl(const std::string& match) {
    manage(catalog::port_group(), "g", {}, {});
    manage(catalog::acl(), "g/x", {{"match", match}}, {{"match", match}});
  }
  void run_release(const std::string& version) {
    insert(Database::northbound, "NB_Global",
           {{"options", ovsdb::Value::string_map({{"northd_internal_version", version + "-20.27.0-70.6"}})}});
  }
  std::string problems(std::vector<Finding> troubles = {}) {
    const auto known = std::ssize(troubles);
    add_network_troubles(context(), troubles);
    troubles.erase(troubles.begin(), troubles.begin() + known);
    std::string text;
    for (const Finding& trouble : troubles) text += to_text(trouble) + '\n';
    return text;
  }

  /// The findings of a plan that adds this row to a parent.
  std::string findings_of_adding(const RowKind& kind, const std::string& key, ovsdb::Row row,
                                 const Uuid& parent) {
    desired.row(kind, key);
    row["external_ids"] = ovsdb::Value::string_map({{kOwnerKey, owner_mark("edge", {kind.name, key})}});
    const Uuid uuid = *Uuid::parse("ffffffff-0000-0000-0000-000000000001");
    Plan plan;
    plan.steps.emplace_back().actions.emplace_back(Transact{
        Database::northbound,
        {ovsdb::Insert{kind.table, std::move(row), uuid, {}},
         ovsdb::Mutate{kind.parent().table, ovsdb::by_uuid(parent), {{kind.held_in, "insert", uuid}}}}});
    Diags diags;
    check_planned_rows(context(), plan, diags);
    planned_problems_ = plan.troubles;
    std::string text;
    for (const Diag& diag : diags.all())
      text += std::string(to_string(diag.severity)) + ": " + diag.message + '\n';
    return text;
  }
  void add_unmanaged_port(const std::string& name, const std::string& addresses) {
    northbound_row(catalog::logical_switch(), switch_)["ports"].toggle(
        insert(Database::northbound, "Logical_Switch_Port", {{"name", name}, {"addresses", addresses}}));
  }

  Uuid port_;
  Uuid switch_;
  std::vector<Finding> planned_problems_;
};

TEST_F(NetworksTest, a_configuration_of_plain_ports_adds_no_query) {
  EXPECT_TRUE(network_probes(desired, context().placement).empty());
}

TEST_F(NetworksTest, a_plugged_port_that_is_down_is_a_problem_unless_its_cause_is_known) {
  northbound_row(catalog::logical_switch_port(), port_)["up"] = false;
  EXPECT_EQ(problems(), "");
  plug("n2");
  EXPECT_EQ(problems(),
            "workload/vm on n2: port a-vm is down: its interface exists, but ovn-controller has not bound it "
            "(kiln.toml:7)\n");
  EXPECT_EQ(problems({{{kChassisKind, "n2"}, "n2", "ovn-controller is paused", ""}}), "");
  desired.nodes.at("n2").state = "maintenance";
  EXPECT_EQ(problems(), "");
}

TEST_F(NetworksTest, an_unbound_gateway_is_a_problem_while_one_of_its_chassis_should_work) {
  add_gateway({"n1", "n2"});
  const std::string unbound =
      "logical-router-port/r/out on cluster: the gateway is unbound: none of the chassis n1, n2 has claimed "
      "it\n";
  EXPECT_EQ(problems(), unbound);
  desired.nodes.at("n1").state = "maintenance";
  EXPECT_EQ(problems(), unbound);
  overrides.set({"n2", HostLook{}}, Unknown{"no route to host"});
  EXPECT_EQ(problems(), "");
  overrides = {};
  bind("cr-r-out", "n2");
  EXPECT_EQ(problems(), "");
}

TEST_F(NetworksTest, the_node_of_a_workload_must_map_a_physnet_of_its_switch_to_a_bridge) {
  add_localnet("east");
  map("n1", "east:br-ex");
  map("n2", "east:br-missing,west:br-ex");
  EXPECT_EQ(problems(),
            "logical-switch-port/a/east on cluster: physnet east is not mapped to a bridge on n2, so packets "
            "to that network are dropped\n");
  add_localnet("west");
  EXPECT_EQ(problems(), "");
  add_localnet("north");
  EXPECT_EQ(problems(),
            "logical-switch-port/a/north on cluster: physnet north is not mapped to a bridge on any chassis "
            "(n1, n2), so packets to that network are dropped\n");
}

TEST_F(NetworksTest, a_mapping_that_the_same_plan_adds_is_not_missing) {
  map("n1", "east:br-ex");
  map("n2", "");
  const auto problems_of_plan = [&] {
    findings_of_adding(catalog::logical_switch_port(), "a/east",
                       {{"name", "a-east"},
                        {"type", "localnet"},
                        {"options", ovsdb::Value::string_map({{"network_name", "east"}})}},
                       switch_);
    return planned_problems_.size();
  };
  EXPECT_EQ(problems_of_plan(), 1U);
  desired.nodes.at("n2").bridges["br-ex"].physnet = "east";
  EXPECT_EQ(problems_of_plan(), 0U);
}

TEST_F(NetworksTest, the_physnets_of_bgp_are_left_to_their_own_resources) {
  add_localnet("kiln-bgp-eth2");
  EXPECT_EQ(problems(), "");
}

TEST_F(NetworksTest, an_unknown_field_is_rejected_by_a_known_release) {
  add_acl("future.field == 1");
  EXPECT_EQ(problems(), "");
  run_release("25.03.0");
  EXPECT_EQ(problems(),
            "acl/g/x on cluster: OVN 25.03.0 has no field `future.field`, so OVN ignores the whole ACL\n");
}

TEST_F(NetworksTest, the_log_decides_for_a_newer_release_until_the_match_is_corrected) {
  add_acl("future.field == 1");
  run_release("99.03.0");
  EXPECT_EQ(problems(), "");
  const Probe log{
      "n2",
      LogLook{.daemon = "ovn-controller", .journal_cursor = {}, .file_cursor = {}, .only_warnings = true}};
  LogSeen seen;
  seen.entries = {
      {1, "warn", "00021|lflow|WARN|error parsing match \"reg0[9] == 1 && (future.field == 1)\": no field"}};
  overrides.set(log, seen);
  EXPECT_EQ(problems(),
            "acl/g/x on cluster: ovn-controller cannot parse the match, so the ACL has no effect: no field "
            "[logged on n2]\n");
  desired.row(catalog::acl(), "g/x")["match"] = "ip4";
  EXPECT_EQ(problems(), "");
  overrides.set(log, Unknown{"permission denied"});
  EXPECT_EQ(unchecked_networks(context()),
            Texts{"kiln cannot check for rejected rows on n2: log of ovn-controller: permission denied"});
}

TEST_F(NetworksTest, a_next_hop_may_be_behind_an_unmanaged_port) {
  const Uuid router = manage(catalog::logical_router(), "r", {}, {});
  const auto add_route = [&] {
    return findings_of_adding(catalog::static_route(), "r/x", {{"nexthop", "10.9.0.1"}}, router);
  };
  EXPECT_EQ(add_route(),
            "warning: static route `r/x`: the next hop 10.9.0.1 is in no network of router r, so ovn-northd "
            "ignores the route\n");
  northbound_row(catalog::logical_router(), router)["ports"] =
      insert(Database::northbound, "Logical_Router_Port", {{"name", "theirs"}, {"networks", "10.9.0.2/24"}});
  EXPECT_EQ(add_route(), "");
}

TEST_F(NetworksTest, only_a_duplicate_that_the_plan_introduces_stops_it) {
  northbound_row(catalog::logical_switch_port(), port_)["addresses"] = "02:00:00:00:00:11 10.0.0.11";
  add_unmanaged_port("more", "02:00:00:00:00:99 10.0.0.11");
  EXPECT_EQ(
      problems(),
      "logical-switch-port/a/vm on cluster: unmanaged port more on the same switch also has the address "
      "10.0.0.11\n");
  add_unmanaged_port("theirs", "02:00:00:00:00:98 10.0.0.12");
  const auto add_port = [&](const std::string& ip) {
    return findings_of_adding(catalog::logical_switch_port(), "a/new",
                              {{"addresses", "02:00:00:00:00:01 " + ip}}, switch_);
  };
  EXPECT_EQ(add_port("10.0.0.13"), "");
  EXPECT_EQ(add_port("10.0.0.12"),
            "error: port `theirs` and port `a/new` have the same IP 10.0.0.12 on switch `a`\n");
}

TEST_F(NetworksTest, an_unmanaged_load_balancer_on_the_address_of_a_port_is_a_problem) {
  northbound_row(catalog::logical_switch_port(), port_)["addresses"] = "02:00:00:00:00:11 10.0.0.11";
  const auto balancer = [&](const char* name, const char* vip) {
    return insert(Database::northbound, "Load_Balancer",
                  {{"name", name}, {"vips", ovsdb::Value::string_map({{vip, "10.0.0.1:80"}})}});
  };
  northbound_row(catalog::logical_switch(), switch_)["load_balancer"] = balancer("lb1", "10.0.0.12:80");
  EXPECT_EQ(problems(), "");
  northbound_row(catalog::logical_switch(), switch_)["load_balancer_group"] = insert(
      Database::northbound, "Load_Balancer_Group", {{"load_balancer", balancer("lb0", "10.0.0.11:80")}});
  EXPECT_EQ(problems(),
            "logical-switch-port/a/vm on cluster: unmanaged load balancer lb0 on a redirects traffic for the "
            "port's address 10.0.0.11\n");
}

}  // namespace
}  // namespace kiln::health::networks_test
