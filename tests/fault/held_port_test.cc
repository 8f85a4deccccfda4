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

TEST(HeldPort, KeepsTheAclsOfItsSwitchAndTheirSets) {
  RunInput first = deployment(3);
  first.row(catalog::address_set(), "blocked")["addresses"] = Texts{"192.0.2.1"};
  RowSpec& rule = first.row(catalog::switch_acl(), "ls1/closed");
  rule["action"] = "drop";
  rule["direction"] = "to-lport";
  rule["match"] = "ip4.src == $blocked";
  rule["priority"] = 1000;
  Lab before(first);
  ASSERT_THAT(run_again(before), testing::IsEmpty());
  before.cluster.settle();
  RunInput without_switches = first;
  without_switches.rows.clear();
  without_switches.workloads.clear();
  without_switches.checks.clear();
  Lab lab(without_switches, before.cluster);
  lab.cluster.host("n2").reachable = false;
  const Plan plan = lab.plan().plan;
  int filters = 0;
  for (const Change& change : plan.changes)
    if (change.id.kind == catalog::switch_acl().name || change.id.kind == catalog::address_set().name) {
      EXPECT_THAT(change.why, testing::HasSubstr("its filters stay")) << change.id.text();
      ++filters;
    }
  EXPECT_EQ(filters, 2);
}

}  // namespace
}  // namespace kiln::test::held_port_test
