#include "planner/losses.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "health/network_for_test.h"
#include "model/database.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/state.h"
#include "ovsdb/value.h"
#include "resources/ovs/rows.h"

namespace kiln::planner::losses_test {
namespace {

class LossesTest : public testing::Test, public health::LiveDeployment {
 protected:
  LossesTest() {
    plan_.steps.emplace_back();
    manage(catalog::logical_switch(), "a", {}, {});
  }

  Change& change(const ResourceId& id, Verb verb) {
    Change& added = *plan_.changes.emplace(std::ranges::lower_bound(plan_.changes, id, {}, &Change::id));
    added.id = id;
    added.host = id.name;
    added.verb = verb;
    return added;
  }
  void drain(const HostName& node, Verb verb = Verb::update) {
    desired.nodes.at(node).state = "maintenance";
    change({kChassisKind, node}, verb);
  }
  void write(ovsdb::Operation operation) {
    plan_.steps.front().actions.emplace_back(Transact{Database::northbound, {std::move(operation)}});
  }
  /// Puts the gateway port on a physical network, which only these nodes map.
  void map_only(const std::set<HostName>& nodes) {
    using ovsdb::Value;
    manage(catalog::logical_switch(), "out", {}, {});
    manage(catalog::logical_switch_port(), "out/r", {},
           {{"type", "router"}, {"options", Value::string_map({{"router-port", "r-out"}})}});
    manage(catalog::logical_switch_port(), "out/wire", {},
           {{"type", "localnet"},
            {"addresses", "unknown"},
            {"options", Value::string_map({{"network_name", "public"}})}});
    for (const auto& [name, node] : desired.nodes) {
      insert(Database::open_vswitch, "Bridge", {{"name", "br-ex"}}, name);
      insert(Database::open_vswitch, "Open_vSwitch",
             {{"external_ids",
               Value::string_map({{"ovn-bridge-mappings", nodes.contains(name) ? "public:br-ex" : ""}})}},
             name);
    }
  }

  PlanLosses judge() {
    const resources::Context live = context();
    return losses_of(plan_, live, health::PlannedRows(live, plan_));
  }
  static std::string text_of(const std::vector<Loss>& losses) {
    std::string text;
    for (const Loss& loss : losses) text += loss.text() + '\n';
    return text;
  }
  std::string impacts() {
    std::string text;
    for (const Impact& impact : judge().impacts)
      text += impact.effect + ": " + join(impact.names, ", ") + '\n';
    return text;
  }

  Plan plan_;
};

TEST_F(LossesTest, a_drain_names_managed_and_unmanaged_ports_and_gateways) {
  manage(catalog::logical_switch_port(), "a/here", {}, {});
  manage(catalog::logical_switch_port(), "a/there", {}, {});
  insert(Database::northbound, "Logical_Switch",
         {{"name", "b"}, {"ports", insert(Database::northbound, "Logical_Switch_Port", {{"name", "vm9"}})}});
  insert(Database::northbound, "Logical_Router",
         {{"name", "theirs"},
          {"options", ovsdb::Value::string_map({{"chassis", "n2"}})},
          {"ports", insert(Database::northbound, "Logical_Router_Port", {{"name", "their-port"}})}});
  add_gateway({"n2", "n1"});
  for (const char* port : {"a-here", "vm9", "their-port", "cr-r-out"}) bind(port, "n2");
  bind("a-there", "n1");
  drain("n2");
  EXPECT_EQ(text_of(judge().losses),
            "node/n2 loses its tunnels and its ability to bind ports: draining n2 disconnects 2 bound ports: "
            "a/here, b/vm9\n"
            "router/theirs loses its last working gateway: draining n2 stops its last chassis\n");
  EXPECT_TRUE(judge().harmful.empty());
  EXPECT_EQ(impacts(),
            "draining n2 disconnects 2 bound ports: a-here, vm9 (unmanaged)\n"
            "draining n2 moves 1 active gateway: gateway port r-out of router r to n1\n"
            "draining n2 stops the last chassis of 1 gateway: gateway router theirs (unmanaged)\n");
}

TEST_F(LossesTest, a_tunnel_endpoint_that_moves_to_another_subnet_is_a_loss) {
  HostSeen host;
  host.links = {{.name = "br-phys", .mac = "", .up = true, .addresses = {"198.51.100.2/24"}}};
  overrides.set({"n2", HostLook{}}, host);
  insert(Database::open_vswitch, "Open_vSwitch",
         {{"external_ids", ovsdb::Value::string_map({{"ovn-encap-ip", "198.51.100.2"}})}}, "n2");
  drain("n2");
  desired.nodes.at("n2").state = "present";
  plan_.changes.front().attributes = {
      {.path = "external_ids:ovn-encap-ip", .from = {}, .to = {}, .span = {}}};
  desired.nodes.at("n2").encap.ip = "198.51.100.9";
  EXPECT_EQ(text_of(judge().losses), "");
  desired.nodes.at("n2").encap.ip = "203.0.113.9";
  EXPECT_EQ(text_of(judge().losses),
            "node/n2 loses its tunnels to the chassis that cannot reach its new endpoint yet: the plan moves "
            "the endpoint to another subnet\n");
}

TEST_F(LossesTest, an_address_on_a_new_port_is_a_loss_unless_the_bridge_takes_it_over) {
  HostSeen host;
  host.links = {{.name = "eth1", .mac = "", .up = true, .addresses = {"198.51.100.2/24"}}};
  overrides.set({"n2", HostLook{}}, host);
  BridgeSpec& bridge = desired.nodes.at("n2").bridges["br-ex"];
  bridge.name = "br-ex";
  bridge.port = "eth1";
  change({kBridgeKind, "n2/br-ex"}, Verb::create).host = "n2";
  EXPECT_EQ(
      text_of(judge().losses),
      "node/n2 loses its address 198.51.100.2/24 on eth1: the interface becomes a port of Open vSwitch\n");
  bridge.address = "198.51.100.2/24";
  EXPECT_EQ(text_of(judge().losses), "");
}

TEST_F(LossesTest, a_lower_mtu_of_a_trunk_is_a_loss_for_the_vlan_links_in_use) {
  HostSeen host;
  host.links = {{.name = "eth1", .mac = "", .up = true, .mtu = 1500, .addresses = {}}};
  for (const char* name : {"eth1.200", "eth1.300"})
    host.links.push_back({.name = name,
                          .mac = "",
                          .up = true,
                          .mtu = 1500,
                          .addresses = {},
                          .lower = "eth1",
                          .kind = LinkKind::vlan});
  host.links.back().addresses = {"198.51.100.2/24"};
  overrides.set({"n2", HostLook{}}, host);
  BridgeSpec& bridge = desired.nodes.at("n2").bridges["br-ex"];
  bridge.name = "br-ex";
  bridge.port = "eth1";
  bridge.mtu = 1400;
  change({kBridgeKind, "n2/br-ex"}, Verb::create).host = "n2";
  EXPECT_TRUE(
      text_of(judge().losses).starts_with("node/n2 loses the packets above 1400 bytes on eth1.300: "));
  bridge.mtu = 9000;
  EXPECT_EQ(text_of(judge().losses), "");
}

TEST_F(LossesTest, a_drain_breaks_no_check_and_a_removal_does) {
  manage(catalog::logical_switch_port(), "a/here", {}, {});
  add_gateway({"n2"});
  for (const char* port : {"a-here", "cr-r-out"}) bind(port, "n2");
  drain("n2");
  for (const bool is_removed : {false, true}) {
    if (is_removed) plan_.changes.front().verb = Verb::remove;
    const std::vector<Loss> losses = judge().losses;
    ASSERT_EQ(losses.size(), 2);
    for (const Loss& loss : losses) EXPECT_EQ(loss.paths.empty(), !is_removed) << loss.text();
  }
}

TEST_F(LossesTest, a_gateway_stays_if_its_standby_has_a_fault_that_the_plan_does_not_repair) {
  add_gateway({"n2", "n1"});
  map_only({"n2"});
  bind("cr-r-out", "n2");
  drain("n2");
  EXPECT_EQ(text_of(judge().losses),
            "router/r loses its last working gateway: physnet public is not mapped to a bridge on n1\n");
  EXPECT_TRUE(judge().harmful.contains({kChassisKind, "n2"}));
  desired.options.allowed_losses = {"router/r"};
  EXPECT_TRUE(judge().harmful.empty());
  EXPECT_EQ(judge().losses.at(0).status, Loss::Status::accepted);
  change({"chassis-options", "n1"}, Verb::update).attributes = {{.path = "external_ids:ovn-bridge-mappings",
                                                                 .from = {},
                                                                 .to = std::set<std::string>{"public:br-ex"},
                                                                 .span = {}}};
  EXPECT_EQ(text_of(judge().losses), "");
}

TEST_F(LossesTest, a_gateway_loses_the_mapping_of_its_chassis) {
  add_gateway({"n2", "n1"});
  map_only({"n1", "n2"});
  bind("cr-r-out", "n2");
  Change& options = change({"chassis-options", "n1"}, Verb::update);
  options.attributes = {{.path = "external_ids:ovn-bridge-mappings",
                         .from = std::set<std::string>{"public:br-ex"},
                         .to = {},
                         .span = {}}};
  EXPECT_EQ(text_of(judge().losses), "");
  options.host = "n2";
  EXPECT_EQ(text_of(judge().losses),
            "router/r loses its last working gateway: physnet public is not mapped to a bridge on n2\n");
}

TEST_F(LossesTest, a_reboot_is_refused_if_the_standby_has_a_fault) {
  add_gateway({"n2", "n1"});
  map_only({"n2"});
  bind("cr-r-out", "n2");
  EXPECT_EQ(text_of(losses_of_reboots({"n1"}, context())), "");
  EXPECT_EQ(losses_of_reboots({"n1", "n2"}, context()).at(0).status, Loss::Status::refused);
}

TEST_F(LossesTest, a_rename_disconnects_a_bound_port_unless_it_has_a_workload) {
  const Uuid port = manage(catalog::logical_switch_port(), "a/vm", {}, {});
  write(ovsdb::Update{"Logical_Switch_Port", ovsdb::by_uuid(port), {{"name", "new"}}});
  EXPECT_EQ(impacts(), "");
  bind("a-vm", "n1");
  EXPECT_EQ(impacts(),
            "the plan renames, and so disconnects, 1 bound port: a-vm on n1 (to keep it, set name = \"a-vm\" "
            "in port a/vm)\n");
  desired.workloads["vm"].port = "a/vm";
  EXPECT_EQ(text_of(judge().losses), "");
}

TEST_F(LossesTest, other_changes_and_deferred_ones_take_nothing) {
  add_gateway({"n2"});
  bind("cr-r-out", "n2");
  drain("n2", Verb::defer);
  EXPECT_FALSE(needs_bindings(plan_, desired));
  change({kChassisKind, "n1"}, Verb::update);
  EXPECT_EQ(text_of(judge().losses), "");
}

}  // namespace
}  // namespace kiln::planner::losses_test
