#include "planner/gateways/protection.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "health/gateway_state.h"
#include "health/network_for_test.h"
#include "planner/losses.h"
#include "resources/nb/rows.h"

namespace kiln::planner::gateway_protection_test {
namespace {

using ovsdb::Value;

/// Router r is active on n2, and n1 stands by. Both reach the next hop 203.0.113.1 through eth2.
class GatewayProtectionTest : public testing::Test, public health::LiveDeployment {
 protected:
  GatewayProtectionTest() {
    add_gateway({"n2", "n1"});
    bind("cr-r-out", "n2");
    northbound_row(catalog::logical_router_port(), port_of_router())["networks"] = "203.0.113.2/24";
    manage(catalog::static_route(), "r/default", {{"ip-prefix", "0.0.0.0/0"}, {"nexthop", "203.0.113.1"}},
           {});
    manage(catalog::logical_switch(), "out", {}, {});
    manage(catalog::logical_switch_port(), "out/r", {},
           {{"type", "router"}, {"options", Value::string_map({{"router-port", "r-out"}})}});
    manage(catalog::logical_switch_port(), "out/wire", {},
           {{"type", "localnet"},
            {"addresses", "unknown"},
            {"options", Value::string_map({{"network_name", "public"}})}});
    for (const auto& [name, node] : desired.nodes) {
      const Uuid nic = insert(Database::open_vswitch, "Interface", {{"name", "eth2"}}, name);
      const Uuid port = insert(Database::open_vswitch, "Port", {{"name", "eth2"}, {"interfaces", nic}}, name);
      insert(Database::open_vswitch, "Bridge", {{"name", "br-ex"}, {"ports", port}}, name);
      insert(Database::open_vswitch, "Open_vSwitch",
             {{"external_ids", Value::string_map({{"ovn-bridge-mappings", "public:br-ex"}})}}, name);
      set_carrier(name, true);
      set_answer(name, true);
    }
  }

  Uuid port_of_router() {
    const resources::Context live = context();
    return resources::live_model(live).named(catalog::logical_router_port(), "r-out")->uuid;
  }
  void set_carrier(const HostName& node, bool carrier) {
    HostSeen host;
    host.links = {{.name = "eth2", .mac = "", .up = true, .addresses = {}, .carrier = carrier}};
    overrides.set({node, HostLook{}}, host);
  }
  void set_answer(const HostName& node, bool answers) {
    overrides.set(health::gateway_probes(node, {.paths = {{"br-ex", 0, {"203.0.113.1"}}}}).back(),
                  TextSeen{answers ? "answers\t1\t020000000001\t" : "answers\t0\t\t"});
  }

  void add(const ResourceId& id, const HostName& host, const char* attribute,
           Action action = DaemonReload{}) {
    Change& change = *plan_.changes.emplace(std::ranges::lower_bound(plan_.changes, id, {}, &Change::id));
    change.id = id;
    change.host = host;
    change.verb = Verb::update;
    change.attributes = {{.path = attribute, .from = {}, .to = {}, .span = {}}};
    Step& step = plan_.steps.emplace_back();
    step.id = id.text() + (id.kind == kChassisKind && !desired.nodes.at(host).drained() ? ":run" : "");
    step.resources = {id};
    step.host = host;
    step.actions = {std::move(action)};
    step.risk = Risk::data_plane;
  }
  void edit_bridge(const HostName& node, const char* attribute = "mtu") {
    add({kBridgeKind, node + "/br-ex"}, node, attribute);
  }
  void drain(const HostName& node) {
    desired.nodes.at(node).state = "maintenance";
    add({kChassisKind, node}, node, "unit", StopChassis{});
  }

  /// The first harm, or else each step with what it waits for.
  std::string outcome() {
    const resources::Context live = context();
    const health::PlannedRows rows(live, plan_);
    const PlanLosses found = losses_of(plan_, live, rows);
    if (!found.harmful.empty())
      return found.harmful.begin()->first.text() + " waits: " + found.losses.back().cause;
    Plan plan = plan_;
    protect_gateways(plan, live, {plan, live, rows.model()}, found.moves);
    std::string text;
    for (const Step& step : plan.steps) {
      text += step.id;
      for (const StepNeed& need : step.needs) text += " < " + need.step;
      text += '\n';
    }
    return text;
  }

  Plan plan_;
};

TEST_F(GatewayProtectionTest, the_standby_changes_first_and_must_work_again) {
  edit_bridge("n2");
  edit_bridge("n1");
  EXPECT_EQ(outcome(),
            "bridge/n1/br-ex-needs-n2\n"
            "bridge/n1/br-ex < bridge/n1/br-ex-needs-n2\n"
            "bridge/n1/br-ex-works < bridge/n1/br-ex\n"
            "bridge/n2/br-ex-needs-n1 < bridge/n1/br-ex\n"
            "bridge/n2/br-ex < bridge/n1/br-ex < bridge/n1/br-ex-works < bridge/n2/br-ex-needs-n1\n"
            "bridge/n2/br-ex-works < bridge/n2/br-ex\n");
}

TEST_F(GatewayProtectionTest, an_order_of_the_rollout_stays) {
  edit_bridge("n2");
  edit_bridge("n1");
  plan_.steps.back().needs = {{"bridge/n2/br-ex", "canary"}};
  EXPECT_TRUE(
      outcome().starts_with("bridge/n2/br-ex-needs-n1\nbridge/n2/br-ex < bridge/n2/br-ex-needs-n1\n"));
}

TEST_F(GatewayProtectionTest, the_rows_of_a_bgp_node_take_their_turn_with_it) {
  add({"logical-router", "bgp.n2"}, kCluster, "options");
  add({"vrf", "n1"}, "n1", "table");
  EXPECT_TRUE(
      outcome().contains("logical-router/bgp.n2 < logical-router/bgp.n2-needs-n1 < vrf/n1 < vrf/n1-works\n"))
      << outcome();
}

TEST_F(GatewayProtectionTest, a_drain_checks_the_next_node_which_then_announces_the_router) {
  drain("n2");
  EXPECT_EQ(outcome(),
            "chassis/n2-needs-n1\nchassis/n2 < chassis/n2-needs-n1\nchassis/n2-announce-n1 < "
            "chassis/n2-needs-n1\n");
}

TEST_F(GatewayProtectionTest, a_rebooted_node_has_the_lowest_priority_until_it_works) {
  for (const auto& [id, action] : std::vector<std::pair<std::string, Action>>{
           {"stop", StopChassis{}}, {"boot", Reboot{"1"}}, {"next", DaemonReload{}}}) {
    Step step;
    step.id = id;
    step.host = id == "next" ? "n3" : "n2";
    step.actions = {action};
    if (!plan_.steps.empty()) step.needs = {{plan_.steps.back().id, "in turn"}};
    plan_.steps.push_back(std::move(step));
  }
  const resources::Context live = context();
  protect_gateways(plan_, live, {plan_, live, resources::live_model(live)}, {});
  std::string order;
  for (const Step& step : plan_.steps) {
    if (step.host == "n1") continue;
    order += step.id + ' ';
    if (step.host != kiln::kCluster) continue;
    const auto& update = std::get<ovsdb::Update>(std::get<Transact>(step.actions.at(0)).transaction.at(0));
    order += std::to_string(update.row.at("priority").as_integer().value_or(-1)) + ' ';
  }
  EXPECT_EQ(order, "stop boot-lower 97 boot boot-works boot-raise 99 boot-raise-announce-n2 next ");
}

TEST_F(GatewayProtectionTest, the_active_node_waits_for_each_fault_of_the_standby) {
  drain("n2");
  overrides.set({"n1", resources::connection_status_look()}, TextSeen{"not connected"});
  EXPECT_EQ(outcome(), "chassis/n2 waits: ovn-controller on n1 is not connected");
  set_answer("n1", false);
  EXPECT_EQ(outcome(), "chassis/n2 waits: n1 cannot reach the next hop 203.0.113.1");
  set_carrier("n1", false);
  EXPECT_EQ(outcome(), "chassis/n2 waits: link eth2 on n1 has no carrier");
  overrides.set({"n1", HostLook{}}, Unknown{"timed out"});
  EXPECT_EQ(outcome(), "chassis/n2 waits: n1 is unreachable");
  desired.options.allowed_losses = {"router/r"};
  EXPECT_EQ(outcome(), "chassis/n2\n");
}

TEST_F(GatewayProtectionTest, the_standby_needs_the_tunnels_that_the_active_node_has_and_that_stay) {
  const auto add_tunnel = [&](const HostName& node, const char* peer, const char* state) {
    insert(Database::open_vswitch, "Interface",
           {{"name", peer},
            {"options", Value::string_map({{"remote_ip", peer}})},
            {"bfd_status", Value::string_map({{"state", state}})}},
           node);
  };
  drain("n2");
  add_tunnel("n2", "192.0.2.11", "up");
  add_tunnel("n1", "192.0.2.13", "down");
  EXPECT_TRUE(outcome().starts_with("chassis/n2-needs-n1\n")) << outcome();
  add_tunnel("n2", "192.0.2.13", "up");
  EXPECT_EQ(outcome(), "chassis/n2 waits: BFD is not up on the tunnel from n1 to 192.0.2.13");
  desired.nodes["n3"].name = "n3";
  insert(Database::open_vswitch, "Open_vSwitch",
         {{"external_ids", Value::string_map({{"ovn-encap-ip", "192.0.2.13"}})}}, "n3");
  add({kChassisKind, "n3"}, "n3", "external_ids:ovn-encap-ip");
  EXPECT_TRUE(outcome().contains("chassis/n2-needs-n1\n")) << outcome();
}

TEST_F(GatewayProtectionTest, the_nic_of_the_active_node_is_replaced_with_a_loss_and_is_not_removed) {
  BridgeSpec& bridge = desired.nodes.at("n2").bridges["br-ex"];
  bridge.physnet = "public";
  edit_bridge("n2", "port");
  plan_.changes.front().attributes.front().from = std::string("eth2");
  EXPECT_EQ(outcome(), "bridge/n2/br-ex waits: the plan takes eth2 out of br-ex on n2");
  const auto losses = [&] {
    const resources::Context live = context();
    return losses_of(plan_, live, health::PlannedRows(live, plan_)).losses;
  };
  bridge.port = "eth3";
  EXPECT_TRUE(outcome().starts_with("bridge/n2/br-ex-needs-n1\n"));
  ASSERT_EQ(losses().size(), 1U);
  EXPECT_EQ(losses().front().cause, "the plan replaces eth2 with eth3, which kiln can test only afterwards");
  bridge.port.clear();
  bridge.bond.interfaces = {"eth2", "eth3"};
  EXPECT_TRUE(losses().empty());
}

TEST_F(GatewayProtectionTest, the_active_node_keeps_its_bridge_mapping) {
  add({"chassis-options", "n2"}, "n2", "external_ids:ovn-bridge-mappings");
  plan_.changes.front().attributes.front().from = std::set<std::string>{"public:br-ex"};
  EXPECT_EQ(outcome(), "chassis-options/n2 waits: physnet public is not mapped to a bridge on n2");
}

TEST_F(GatewayProtectionTest, no_change_of_a_node_that_stops_comes_before_the_check) {
  add({"chassis-options", "n2"}, "n2", "external_ids:ovn-monitor-all");
  drain("n2");
  EXPECT_TRUE(outcome().contains("\nchassis-options/n2 < chassis-options/n2-needs-n1\n")) << outcome();
}

TEST_F(GatewayProtectionTest, a_next_hop_that_ignores_all_probes_is_no_fault) {
  drain("n2");
  set_answer("n1", false);
  set_answer("n2", false);
  EXPECT_TRUE(outcome().starts_with("chassis/n2-needs-n1\n"));
}

TEST_F(GatewayProtectionTest, a_gateway_that_forwards_without_its_controller_is_still_protected) {
  drain("n2");
  set_carrier("n1", false);
  overrides.set({"n2", resources::connection_status_look()}, TextSeen{"not connected"});
  EXPECT_EQ(outcome(), "chassis/n2 waits: link eth2 on n1 has no carrier");
}

TEST_F(GatewayProtectionTest, a_broken_gateway_never_waits) {
  set_carrier("n1", false);
  set_carrier("n2", false);
  edit_bridge("n2", "port");
  EXPECT_EQ(outcome(), "bridge/n2/br-ex\n");
}

TEST_F(GatewayProtectionTest, an_edit_of_the_active_node_waits_unless_the_plan_repairs_the_standby) {
  set_carrier("n1", false);
  edit_bridge("n2");
  EXPECT_EQ(outcome(),
            "bridge/n2/br-ex waits: the plan may interrupt n2, and link eth2 on n1 has no carrier");
  edit_bridge("n1", "port");
  EXPECT_TRUE(outcome().starts_with("bridge/n1/br-ex\nbridge/n2/br-ex-needs-n1 < bridge/n1/br-ex\n"))
      << outcome();
}

TEST_F(GatewayProtectionTest, a_change_that_keeps_the_flows_does_not_wait_for_the_standby) {
  set_carrier("n1", false);
  add({kChassisKind, "n2"}, "n2", "external_ids:ovn-remote");
  EXPECT_EQ(outcome(), "chassis/n2:run\n");
}

TEST_F(GatewayProtectionTest, one_of_two_drained_gateways_stays) {
  drain("n1");
  drain("n2");
  EXPECT_EQ(outcome(), "chassis/n2 waits: draining n2 stops its last chassis");
}

TEST_F(GatewayProtectionTest, a_move_waits_for_the_steps_of_its_node) {
  const ResourceId member{"ha-chassis", "g/n1"};
  add(member, kCluster, "priority");
  edit_bridge("n1", "port");
  const resources::Context live = context();
  const Duties duties(plan_, live, resources::live_model(live));
  protect_gateways(plan_, live, duties, {{{member}, "n1", duties.all().begin()->first}});
  std::set<std::string> needs;
  for (const StepNeed& need : plan_.steps.back().needs) needs.insert(need.step);
  EXPECT_EQ(plan_.steps.back().id, member.text());
  EXPECT_EQ(needs, (std::set<std::string>{"bridge/n1/br-ex", "bridge/n1/br-ex-works",
                                          "ha-chassis/g/n1-followed", "ha-chassis/g/n1-needs-n1"}));
  const auto check = std::ranges::find(plan_.steps, "ha-chassis/g/n1-followed", &Step::id);
  EXPECT_EQ(std::get<ChassisFollow>(check->gates.at(0).condition), (ChassisFollow{{"n2", "n1"}}));
}

TEST_F(GatewayProtectionTest, only_a_disconnected_chassis_with_a_bound_port_misses_a_move) {
  const auto missed = [&] {
    const resources::Context live = context();
    const Duties duties(plan_, live, resources::live_model(live));
    return duties.why_move_is_missed(duties.all().begin()->second);
  };
  overrides.set({"n1", resources::connection_status_look()}, TextSeen{"not connected"});
  EXPECT_EQ(missed(), "");
  bind("guest", "n1");
  EXPECT_EQ(missed(), "ovn-controller on n1 is not connected, and would miss the move");
  add({kChassisKind, "n1"}, "n1", "external_ids:ovn-remote");
  EXPECT_EQ(missed(), "");
}

TEST(GatewayPrecautions, are_no_way_to_smuggle_a_write_into_a_saved_plan) {
  const auto setting = [](Database database, const char* table, const char* status) {
    return is_gateway_precaution(Transact{database, {ovsdb::Update{table, {}, {{"status", status}}}}});
  };
  EXPECT_TRUE(setting(Database::southbound, "BFD", "down"));
  EXPECT_FALSE(setting(Database::southbound, "BFD", "up"));
  EXPECT_FALSE(setting(Database::southbound, "Service_Monitor", "down"));
  EXPECT_FALSE(setting(Database::northbound, "BFD", "down"));
  EXPECT_FALSE(is_gateway_precaution(StopChassis{}));
}

}  // namespace
}  // namespace kiln::planner::gateway_protection_test
