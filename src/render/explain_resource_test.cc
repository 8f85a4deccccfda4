#include "render/explain_resource.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

namespace kiln::render::explain_resource_test {
namespace {

using Ids = std::vector<std::string>;

/// chassis/n1 is updated, chassis/n2 is deferred, and northd/n1 has a problem.
Plan sample_plan() {
  Plan plan;
  plan.changes.resize(2);
  Change& update = plan.changes[0];
  update.id = {"chassis", "n1"};
  update.host = "n1";
  update.verb = Verb::update;
  update.attributes = {{"/etc/kiln/ovn.env", std::nullopt, std::string("A=1\nB=2\n"), {}},
                       {"encap-ip", std::string("10.0.0.1"), std::string("10.0.0.2"), {}}};
  Change& deferred = plan.changes[1];
  deferred.id = {"chassis", "n2"};
  deferred.host = "n2";
  deferred.verb = Verb::defer;
  deferred.why = "the database is not running";
  Step step;
  step.id = "chassis/n1:run";
  step.title = "start ovn-controller";
  step.resources = {update.id};
  plan.steps.push_back(step);
  step.resources = {deferred.id};
  plan.later.steps.push_back(step);
  plan.troubles.push_back({{"northd", "n1"}, "n1", "ovn-northd is paused", "resume it"});
  return plan;
}

std::string explained(const ResourceId& id) {
  const Plan plan = sample_plan();
  return resource_explained(plan, id) + steps_explained(plan, id, false);
}

TEST(ExplainResource, shows_the_change_and_its_steps_but_no_file_contents) {
  EXPECT_EQ(explained({"chassis", "n1"}),
            "chassis/n1: update\n"
            "  on       n1\n"
            "  changes  /etc/kiln/ovn.env: (none) -> (8 bytes)\n"
            "  changes  encap-ip: 10.0.0.1 -> 10.0.0.2\n"
            "  step     chassis/n1:run: start ovn-controller\n");
}

TEST(ExplainResource, shows_why_a_change_is_deferred) {
  EXPECT_EQ(explained({"chassis", "n2"}),
            "chassis/n2: deferred\n"
            "  on       n2\n"
            "  because  the database is not running\n"
            "  later    start ovn-controller (expected in a later round of the apply)\n");
}

TEST(ExplainResource, shows_a_problem_without_a_change) {
  EXPECT_EQ(explained({"northd", "n1"}),
            "northd/n1: no change\n"
            "  problem  n1: ovn-northd is paused\n"
            "  fix      resume it\n");
  EXPECT_EQ(explained({"northd", "n2"}), "");
}

TEST(ExplainResource, suggests_ids_by_substring_spelling_and_kind) {
  const Plan plan = sample_plan();
  EXPECT_EQ(similar_ids(plan, "n1:run"), Ids{"chassis/n1:run"});
  EXPECT_EQ(similar_ids(plan, "nortd/n1"), Ids{"northd/n1"});
  EXPECT_EQ(similar_ids(plan, "northd/node1..node47"), Ids{"northd/n1"});
  EXPECT_EQ(similar_ids(plan, "bridge/br-ex"), Ids{});
}

}  // namespace
}  // namespace kiln::render::explain_resource_test
