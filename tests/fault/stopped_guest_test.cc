#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>

#include "base/uuid.h"
#include "catalog/rows_for_test.h"
#include "fault/story.h"
#include "model/plan.h"
#include "model/run_input.h"
#include "model/spec.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "support/fake_cluster.h"
#include "support/fake_ovsdb.h"
#include "support/lab.h"

// The VM behind a workload with `attach` stops and starts. tests/lab/workloads.bats has a real Open vSwitch.

namespace kiln::test::stopped_guest_test {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

/// vm2 is the tap `tap0` on n2, and has never been started.
class StoppedGuest : public testing::Test {
 protected:
  static RunInput with_guest() {
    RunInput desired = deployment(3);
    desired.checks.clear();
    desired.workloads.at("vm2").attach = "tap0";
    return desired;
  }
  void SetUp() override { converge(); }

  void converge() {
    EXPECT_THAT(run_again(lab), IsEmpty());
    lab.cluster.settle();
  }
  void start() { lab.cluster.host("n2").links["tap0"].seen.name = "tap0"; }
  void stop() {
    lab.cluster.host("n2").links.erase("tap0");
    lab.cluster.settle();
  }
  void start_attach_and_stop() {
    start();
    converge();
    stop();
  }

  FakeDatabase& rows(const std::string& node = "n2") {
    return lab.cluster.host(node).switch_database.value();
  }
  std::string iface_id(const std::string& node = "n2") {
    const ovsdb::Row* row = rows(node).find("Interface", "name", "tap0");
    return row == nullptr ? "no row" : column(*row, "external_ids").at("iface-id").value_or("");
  }
  void delete_port() {
    const Uuid port = rows().uuid_of("Port", "name", "tap0").value_or(Uuid{});
    ASSERT_TRUE(rows().transact({ovsdb::Mutate{"Bridge", {}, {{"ports", "delete", ovsdb::Value(port)}}}},
                                lab.cluster.random()));
  }
  void add_port(const std::string& id) {
    ASSERT_TRUE(rows().transact(
        {ovsdb::Insert{"Interface",
                       {{"name", "tap0"}, {"external_ids", ovsdb::Value::string_map({{"iface-id", id}})}},
                       {},
                       "i"},
         ovsdb::Insert{
             "Port", {{"name", "tap0"}, {"interfaces", ovsdb::Value(ovsdb::NamedUuid{"i"})}}, {}, "p"},
         ovsdb::Mutate{"Bridge",
                       {{"name", "==", "br-int"}},
                       {{"ports", "insert", ovsdb::Value(ovsdb::NamedUuid{"p"})}}}},
        lab.cluster.random()));
  }

 public:
  Lab lab{with_guest()};
};

TEST_F(StoppedGuest, that_never_started_is_a_warning_and_has_its_port) {
  EXPECT_THAT(lab.plan().plan.warnings, Contains(HasSubstr("vm2 (tap0 on n2)")));
  EXPECT_EQ(iface_id(), "ls1-vm2");
  EXPECT_EQ(lab.reboot({}), "");
  start();
  lab.cluster.settle();
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

TEST_F(StoppedGuest, gets_its_port_again_when_its_workload_is_removed_and_added) {
  auto workload = lab.desired.workloads.extract("vm2");
  converge();
  EXPECT_EQ(iface_id(), "no row");
  lab.desired.workloads.insert(std::move(workload));
  converge();
  EXPECT_EQ(iface_id(), "ls1-vm2");
}

TEST_F(StoppedGuest, whose_owner_added_the_port_first_gets_none_from_kiln) {
  auto workload = lab.desired.workloads.extract("vm2");
  converge();
  start();
  add_port("ls1-vm2");
  lab.desired.workloads.insert(std::move(workload));
  converge();
  stop();
  delete_port();
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

TEST_F(StoppedGuest, that_the_hook_has_closed_is_opened_for_the_kernel_datapath) {
  ASSERT_TRUE(rows().transact({ovsdb::Update{"Interface", {{"name", "==", "tap0"}}, {{"type", "none"}}}},
                              lab.cluster.random()));
  converge();
  EXPECT_EQ(text_in(*rows().find("Interface", "name", "tap0"), "type"), "");
  EXPECT_EQ(iface_id(), "ls1-vm2");
}

TEST_F(StoppedGuest, follows_new_names_so_that_it_is_connected_when_it_returns) {
  start_attach_and_stop();
  port_of(lab.desired, "ls1/vm2")["name"] = "renamed";
  converge();
  EXPECT_EQ(iface_id(), "renamed");
  auto workload = lab.desired.workloads.extract("vm2");
  workload.key() = workload.mapped().name = "guest";
  lab.desired.workloads.insert(std::move(workload));
  converge();
  EXPECT_EQ(iface_id(), "renamed");
  start();
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

TEST_F(StoppedGuest, whose_owner_deletes_and_adds_the_port_needs_no_change) {
  lab.desired.workloads.at("vm2").protect = true;
  start_attach_and_stop();
  delete_port();
  EXPECT_THAT(lab.remaining(), IsEmpty());
  start();
  add_port("ls1-vm2");
  EXPECT_THAT(lab.remaining(), IsEmpty());
  delete_port();
  add_port("another");
  EXPECT_THAT(lab.remaining(), Contains(HasSubstr("set its `external_ids:iface-id` to ls1-vm2")));
  stop();
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

TEST_F(StoppedGuest, gets_another_node_or_interface_without_waiting) {
  start_attach_and_stop();
  lab.desired.workloads.at("vm2").attach = "tap1";
  converge();
  EXPECT_EQ(iface_id(), "no row");
  EXPECT_NE(rows().find("Interface", "name", "tap1"), nullptr);
  lab.desired.workloads.at("vm2").attach = "tap0";
  converge();
  EXPECT_EQ(iface_id(), "ls1-vm2");
  lab.desired.workloads.at("vm2").node = "n3";
  converge();
  EXPECT_EQ(iface_id(), "no row");
  EXPECT_EQ(iface_id("n3"), "ls1-vm2");
}

TEST_F(StoppedGuest, does_not_take_the_port_from_one_that_runs) {
  start();
  converge();
  for (const auto& [node, link] : std::map<std::string, std::string>{{"n2", "tap1"}, {"n3", "tap0"}}) {
    lab.desired.workloads.at("vm2").node = node;
    lab.desired.workloads.at("vm2").attach = link;
    lab.apply();
    EXPECT_EQ(iface_id(), "ls1-vm2");
    EXPECT_THAT(lab.remaining(), Contains(HasSubstr("does not exist: create it, or correct `attach`")));
  }
}

TEST_F(StoppedGuest, neither_fails_nor_invalidates_a_plan_from_when_it_ran) {
  for (const char* name : {"first", "second"}) {
    start();
    port_of(lab.desired, "ls1/vm2")["name"] = name;
    const Plan plan = lab.plan().plan;
    stop();
    EXPECT_THAT(lab.recheck(plan).stale, IsEmpty());
    EXPECT_THAT(steps_with(lab.execute(plan), StepStatus::failed), IsEmpty());
    EXPECT_THAT(lab.remaining(), IsEmpty());
  }
}

}  // namespace
}  // namespace kiln::test::stopped_guest_test
