#include <gmock/gmock.h>

#include <string>
#include <vector>

#include "catalog/rows_for_test.h"
#include "fault/story.h"

namespace kiln::test::held_port_test {
namespace {

using Texts = std::vector<std::string>;

RunInput with_group(const Texts& ports) {
  RunInput desired = deployment(3);
  desired.row(catalog::port_group(), "web")["ports"] = ports;
  RowSpec& rule = desired.row(catalog::acl(), "web/closed");
  rule["action"] = "drop";
  rule["direction"] = "to-lport";
  rule["match"] = "outport == @web && tcp";
  rule["priority"] = 1000;
  return desired;
}

TEST(HeldPort, KeepsItsFiltersUntilItIsDeleted) {
  RunInput first = with_group({"ls1/more"});
  add_workload(first, "more", "n2");
  Lab before(first);
  ASSERT_THAT(run_again(before), testing::IsEmpty());
  before.cluster.settle();
  for (const RunInput& without_port : {with_group({}), deployment(3)}) {
    Lab lab(without_port, before.cluster);
    lab.cluster.host("n2").reachable = false;
    const Plan plan = lab.plan().plan;
    EXPECT_THAT(changes_of(plan),
                testing::Contains(testing::HasSubstr("deleting the port would disconnect it")));
    for (const Change& change : plan.changes) {
      const bool is_filter =
          change.id.kind == catalog::port_group().name || change.id.kind == catalog::acl().name;
      EXPECT_TRUE(!is_filter || change.verb == Verb::defer) << change.id.text();
    }
    lab.cluster.host("n2").reachable = true;
    EXPECT_THAT(run_again(lab), testing::IsEmpty());
  }
}

}  // namespace
}  // namespace kiln::test::held_port_test
