#include <gmock/gmock.h>

#include <algorithm>
#include <string>
#include <vector>

#include "engine/safety/safeguards.h"
#include "fault/story.h"
#include "planner/order.h"
#include "resources/central/client_reset.h"

// All files of a database are lost while the chassis have guests.

namespace kiln::test::lost_database_test {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

void lose_files(Lab& lab, Database database) {
  for (const char* node : {"n1", "n2", "n3"})
    lab.cluster.by_hand(node, {std::string(server_unit(database)), UnitVerb::stop});
  for (const char* node : {"n1", "n2", "n3"}) lab.cluster.host(node).databases.erase(database);
  lab.cluster.settle();
}

Lab without_files_of(Database database, int nodes = 3) {
  Lab lab(deployment(nodes));
  lab.apply();
  EXPECT_TRUE(lab.cluster.host("n1").switch_database->transact(
      {ovsdb::Mutate{"Interface",
                     {{"name", "==", ovsdb::Value("br-int")}},
                     {{"external_ids", "insert",
                       ovsdb::Value::string_map({{"iface-id", "by-hand"}, {"ovn-installed", "true"}})}}}},
      lab.cluster.random()));
  lose_files(lab, database);
  return lab;
}

/// True if each of these steps waits for the one before it.
bool are_in_order(const Plan& plan, const std::vector<std::string>& ids) {
  const planner::StepGraph graph = planner::graph_of(plan.steps);
  std::vector<std::size_t> places;
  for (const std::string& id : ids) {
    places.push_back(
        static_cast<std::size_t>(std::ranges::find(plan.steps, id, &Step::id) - plan.steps.begin()));
    if (places.back() == plan.steps.size()) return false;
  }
  return std::ranges::adjacent_find(places, [&](std::size_t earlier, std::size_t later) {
           return !planner::waits_for(graph, later, earlier);
         }) == places.end();
}

TEST(LostDatabase, NoChassisSeesTheSouthboundBeforeNorthdHasFilledIt) {
  Lab lab = without_files_of(Database::southbound);
  lab.cluster.by_hand("n3", {"ovn-controller.service", UnitVerb::stop});
  const Plan plan = lab.plan().plan;
  EXPECT_TRUE(are_in_order(
      plan, {"client-reset/n2/ovn-controller:pause", "listener/sb:write", "client-reset/n1/ovn-northd:resume",
             "contents/sb:fill", "client-reset/n2/ovn-controller:resume"}));
  EXPECT_TRUE(are_in_order(plan, {"contents/sb:fill", "chassis/n3:run"}));
  EXPECT_THAT(run_again(lab), IsEmpty());
}

TEST(LostDatabase, NoChassisIsLeftWithTheOldTunnelKeysSilently) {
  Lab lab = without_files_of(Database::southbound, 4);
  lab.desired.options.scope.only = {"n1"};
  EXPECT_TRUE(are_in_order(lab.plan().plan, {"listener/sb:write", "client-reset/n4/ovn-controller:resume"}));
  lab.desired.options.scope = {};
  lab.desired.options.scope.but = {"n4"};
  EXPECT_FALSE(are_in_order(lab.plan().plan, {"listener/sb:write"}));
  EXPECT_FALSE(are_in_order(lab.plan().plan, {"client-reset/n1/ovn-controller:pause"}));
  lab.desired.options.scope = {};
  EXPECT_THAT(lab.plan_with_threads().plan.losses, IsEmpty());
  lab.desired.options.scope.kinds = {kDatabaseKind};
  lab.execute(lab.plan().plan);
  lab.desired.options.scope = {};
  lab.cluster.power_off("n4");
  EXPECT_THAT(lab.plan_with_threads().plan.losses,
              testing::ElementsAre(testing::Field(&Loss::subject, "node/n4")));
}

TEST(LostDatabase, ANewNorthboundNeedsTheOptionAndHasItsRowsBeforeNorthdSeesIt) {
  Lab lab = without_files_of(Database::northbound);
  const Plan refused = lab.plan().plan;
  EXPECT_THAT(refused.steps, IsEmpty());
  EXPECT_THAT(engine::check_last_central(refused).value_or(engine::Refusal{}).text,
              HasSubstr("run `kiln restore`"));
  lab.desired.options.new_database = true;
  EXPECT_TRUE(
      are_in_order(lab.plan().plan, {"client-reset/n3/ovn-northd:pause", "listener/nb:write", "rows/1",
                                     "contents/nb:fill", "client-reset/n3/ovn-northd:resume"}));
  EXPECT_THAT(run_again(lab), IsEmpty());
}

TEST(LostDatabase, WithoutBothDatabasesTheInterfacesShowWhichPortsAreLost) {
  Lab lab = without_files_of(Database::northbound);
  lose_files(lab, Database::southbound);
  lab.desired.options.new_database = true;
  EXPECT_THAT(lab.plan_with_threads().plan.losses,
              testing::ElementsAre(testing::Field(&Loss::subject, "by-hand")));
}

TEST(LostDatabase, ANorthboundThatWasOnlyCreatedIsStillLost) {
  Lab lab = without_files_of(Database::northbound);
  lab.desired.options.new_database = true;
  lab.desired.options.scope.kinds = {kDatabaseKind};
  lab.execute(lab.plan().plan);
  lab.desired.options = {};
  ASSERT_THAT(lab.cluster.raft(Database::northbound).holders(), testing::SizeIs(3));
  EXPECT_TRUE(engine::check_last_central(lab.plan().plan));
}

TEST(LostDatabase, APauseThatAKilledRunLeftIsEnded) {
  Lab lab(deployment(3));
  lab.apply();
  lab.cluster.host("n2").files["/run/kiln-paused-ovn-controller"].content = "1\n";
  EXPECT_TRUE(are_in_order(
      lab.plan().plan, {"client-reset/n2/ovn-controller:pause", "client-reset/n2/ovn-controller:resume"}));
  EXPECT_THAT(run_again(lab), IsEmpty());
}

}  // namespace
}  // namespace kiln::test::lost_database_test
