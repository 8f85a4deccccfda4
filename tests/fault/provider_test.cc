#include <gmock/gmock.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "engine/observation/pending.h"
#include "fault/story.h"
#include "resources/ids.h"

namespace kiln::test::provider_test {
namespace {

constexpr const char* kUnit = "kiln-provider.service";

/// n4 and n5 are not central nodes, so the databases work without them.
RunInput with_providers(std::vector<std::string> nodes, const std::string& settings) {
  RunInput desired = deployment(5);
  set_centrals(desired, {"n1", "n2", "n3"});
  desired.provider.nodes = std::move(nodes);
  desired.provider.files = {.settings = settings, .networks = "{}", .secrets = {}};
  return desired;
}

/// Deploys `before`, and applies `after` while n4 is unreachable.
FakeUnit unit_on_n5_after(const RunInput& before, const RunInput& after) {
  Lab first(before, FakeCluster(before, 1));
  first.apply();
  first.cluster.settle();
  Lab second(after, first.cluster);
  second.cluster.host("n4").reachable = false;
  second.apply();
  return second.cluster.host("n5").units[kUnit];
}

TEST(Provider, IsNotRestartedWhileItIsTheOnlyOneThatAnswers) {
  const std::string changed = "region = \"two\"\n";
  EXPECT_EQ(unit_on_n5_after(with_providers({"n4", "n5"}, ""), with_providers({"n4", "n5"}, changed)).starts,
            1);
  EXPECT_EQ(
      unit_on_n5_after(with_providers({"n3", "n4", "n5"}, ""), with_providers({"n3", "n4", "n5"}, changed))
          .starts,
      2);
}

TEST(Provider, StaysUntilItsSuccessorAnswers) {
  EXPECT_EQ(unit_on_n5_after(with_providers({"n5"}, ""), with_providers({"n4"}, "")).active, "active");
  EXPECT_EQ(unit_on_n5_after(with_providers({"n5"}, ""), with_providers({"n3"}, "")).active, "inactive");
}

TEST(Provider, AnotherBuildIsAnUpgradeThatTheWatcherLeaves) {
  const RunInput desired = with_providers({"n3"}, "");
  Lab lab(desired, FakeCluster(desired, 1));
  EXPECT_THAT(run_again(lab), testing::IsEmpty());
  const std::string program = std::string(kProviderProgramDirectory) + "/kiln";
  FakeHost& host = lab.cluster.host("n3");
  host.files[program].content = std::string(64, 'b');
  host.units[kUnit].active = "inactive";
  lab.desired.options.leaves_upgrades = true;
  EXPECT_THAT(run_again(lab), testing::IsEmpty());
  EXPECT_EQ(lab.cluster.host("n3").units[kUnit].active, "active");
  EXPECT_EQ(lab.cluster.host("n3").files[program].content, std::string(64, 'b'));

  lab.desired.options.leaves_upgrades = false;
  const engine::Pending pending = engine::pending(lab.desired, lab.plan().facts, lab.cluster.random());
  EXPECT_THAT(pending.changes, testing::IsEmpty());
  EXPECT_THAT(pending.outdated, testing::HasSubstr("another build of kiln is installed on n3"));
  EXPECT_THAT(run_again(lab), testing::IsEmpty());
  EXPECT_EQ(lab.cluster.host("n3").files[program].content, std::string(64, 'a'));
}

/// These nodes have the physical network `public`, which makes them the gateway nodes.
RunInput with_gateways_on(const std::vector<std::string>& nodes) {
  RunInput desired = with_providers({"n3"}, "# " + testing::PrintToString(nodes) + '\n');
  desired.provider.physnets = {"public"};
  for (const std::string& node : nodes) {
    BridgeSpec& bridge = desired.nodes.at(node).bridges["br-ex"];
    bridge.name = "br-ex";
    bridge.physnet = "public";
  }
  return desired;
}

/// A deployment in which the provider has made a router with its gateway on n4.
Lab with_a_router() {
  const RunInput desired = with_gateways_on({"n4"});
  Lab lab(desired, FakeCluster(desired, 1));
  EXPECT_THAT(run_again(lab), testing::IsEmpty());
  ovsdb::Transaction rows;
  const auto add = [&](const char* table, const char* name, ovsdb::Row row) {
    row["external_ids"] = ovsdb::Value::string_map({{kOwnerKey, "@api:port/1"}});
    rows.emplace_back(ovsdb::Insert{
        .table = table, .row = std::move(row), .uuid = resources::row_uuid(name), .uuid_name = {}});
    return resources::row_uuid(name);
  };
  const Uuid member = add("HA_Chassis", "member", {{"chassis_name", "n4"}, {"priority", 999}});
  const Uuid group = add("HA_Chassis_Group", "group", {{"name", "gateway"}, {"ha_chassis", member}});
  const Uuid port = add("Logical_Router_Port", "port",
                        {{"name", "lrp"},
                         {"mac", "02:00:00:00:00:01"},
                         {"networks", "203.0.113.2/24"},
                         {"ha_chassis_group", group}});
  add("Logical_Router", "router", {{"name", "router"}, {"ports", port}});
  const Uuid link = add("Logical_Switch_Port", "link",
                        {{"name", "link"},
                         {"type", "router"},
                         {"addresses", "router"},
                         {"options", ovsdb::Value::string_map({{"router-port", "lrp"}})}});
  const Uuid localnet = add("Logical_Switch_Port", "localnet",
                            {{"name", "localnet"},
                             {"type", "localnet"},
                             {"addresses", "unknown"},
                             {"options", ovsdb::Value::string_map({{"network_name", "public"}})}});
  add("Logical_Switch", "network", {{"name", "public"}, {"ports", ovsdb::Value::set({link, localnet})}});
  EXPECT_TRUE(lab.cluster.rows(Database::northbound).transact(rows, lab.cluster.random()));
  return lab;
}

bool has_gateway(FakeCluster& cluster, const std::string& node) {
  return cluster.rows(Database::northbound).find("HA_Chassis", "chassis_name", node) != nullptr;
}

bool has_mapping(FakeCluster& cluster, const std::string& node) {
  const ovsdb::Row& row = cluster.host(node).switch_database.value().table("Open_vSwitch").begin()->second;
  return column(row, "external_ids").at("ovn-bridge-mappings").value_or("").contains("public:");
}

bool waits_for(const Plan& plan, const std::string& step, const std::string& other) {
  std::vector<std::string> ahead{step};
  while (!ahead.empty()) {
    const auto found = std::ranges::find(plan.steps, ahead.back(), &Step::id);
    ahead.pop_back();
    if (found == plan.steps.end()) return false;
    if (found->id == other) return true;
    for (const auto& need : found->needs) ahead.push_back(need.step);
  }
  return false;
}

TEST(Provider, GatewaysMoveBetweenTheChangesOfTheirNodes) {
  Lab lab = with_a_router();
  lab.desired = with_gateways_on({"n5"});
  const Plan plan = lab.plan().plan;
  const std::string move = "provider-gateways/" + lab.desired.cluster.name + ":move";
  EXPECT_TRUE(waits_for(plan, move, "chassis-options/n5:external-ids"));
  EXPECT_TRUE(waits_for(plan, "provider/n3:run", move));
  EXPECT_TRUE(waits_for(plan, "chassis-options/n4:external-ids", "provider/n3:run"));
  EXPECT_THAT(apply_in_rounds(lab), testing::IsEmpty());
  EXPECT_TRUE(has_gateway(lab.cluster, "n5") && !has_gateway(lab.cluster, "n4") &&
              !has_mapping(lab.cluster, "n4"));
  EXPECT_THAT(lab.remaining(), testing::IsEmpty());
}

TEST(Provider, GatewaysStayIfNoOtherNodeCanTakeThem) {
  for (const std::vector<std::string>& nodes : {std::vector<std::string>{"n5"}, std::vector<std::string>{}}) {
    Lab lab = with_a_router();
    lab.desired = with_gateways_on(nodes);
    lab.cluster.host("n5").reachable = false;
    lab.apply();
    EXPECT_TRUE(has_gateway(lab.cluster, "n4") && has_mapping(lab.cluster, "n4")) << nodes.size();
  }
}

}  // namespace
}  // namespace kiln::test::provider_test
