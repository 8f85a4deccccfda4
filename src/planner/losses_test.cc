#include "planner/impacts/impacts.h"

#include <gtest/gtest.h>

#include <string>

#include "base/text.h"
#include "catalog/catalog.h"
#include "health/network_for_test.h"
#include "model/database.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/state.h"
#include "ovsdb/value.h"

namespace kiln::planner::impacts_test {
namespace {

class ImpactsTest : public testing::Test, public health::LiveDeployment {
 protected:
  void change(const HostName& node, Verb verb) {
    Change& added = plan_.changes.emplace_back();
    added.id = {kChassisKind, node};
    added.host = node;
    added.verb = verb;
  }
  void drain(const HostName& node, Verb verb = Verb::update) {
    desired.nodes.at(node).state = "maintenance";
    change(node, verb);
  }
  std::string impacts() {
    std::string text;
    for (const Impact& impact : impacts_of(plan_, context()))
      text += impact.effect + ": " + join(impact.names, ", ") + '\n';
    return text;
  }

  Plan plan_;
};

TEST_F(ImpactsTest, a_drain_names_managed_and_unmanaged_ports_and_gateways) {
  manage(catalog::logical_switch_port(), "a/here", {}, {});
  manage(catalog::logical_switch_port(), "a/there", {}, {});
  insert(Database::northbound, "Logical_Switch_Port", {{"name", "vm9"}});
  insert(Database::northbound, "Logical_Router",
         {{"name", "theirs"},
          {"options", ovsdb::Value::string_map({{"chassis", "n2"}})},
          {"ports", insert(Database::northbound, "Logical_Router_Port", {{"name", "their-port"}})}});
  add_gateway({"n2", "n1"});
  for (const char* port : {"a-here", "vm9", "their-port", "cr-r-out"}) bind(port, "n2");
  bind("a-there", "n1");
  drain("n2");
  EXPECT_EQ(impacts(),
            "draining n2 disconnects 2 bound ports: a-here, vm9 (unmanaged)\n"
            "draining n2 stops the last chassis of 1 gateway: gateway router theirs (unmanaged)\n"
            "draining n2 moves 1 active gateway: gateway port r-out of router r to n1\n");
}

TEST_F(ImpactsTest, a_chassis_in_maintenance_is_no_standby) {
  add_gateway({"n2", "n1"});
  bind("cr-r-out", "n2");
  desired.nodes.at("n1").state = "maintenance";
  change("n2", Verb::remove);
  EXPECT_EQ(impacts(), "removing n2 stops the last chassis of 1 gateway: gateway port r-out of router r\n");
}

TEST_F(ImpactsTest, a_rename_disconnects_a_bound_port_unless_it_has_a_workload) {
  manage(catalog::logical_switch(), "a", {}, {});
  manage(catalog::logical_switch_port(), "a/vm", {}, {});
  desired.row(catalog::logical_switch_port(), "a/vm")["name"] = "new";
  Change& rename = plan_.changes.emplace_back();
  rename.id = {.kind = catalog::logical_switch_port().name, .name = "a/vm"};
  rename.verb = Verb::update;
  rename.attributes.emplace_back().path = "name";
  EXPECT_EQ(impacts(), "");
  bind("a-vm", "n1");
  EXPECT_EQ(
      impacts(),
      "the plan renames, and so disconnects, 1 bound port: a-vm on n1 (to keep it, set name = \"a-vm\" in "
      "port a/vm)\n");
  desired.workloads["vm"].port = "a/vm";
  EXPECT_EQ(impacts(), "");
}

TEST_F(ImpactsTest, other_changes_and_deferred_ones_interrupt_nothing) {
  add_gateway({"n2"});
  bind("cr-r-out", "n2");
  change("n1", Verb::update);
  drain("n2", Verb::defer);
  EXPECT_FALSE(may_have_impacts(plan_, desired));
  EXPECT_EQ(impacts(), "");
}

}  // namespace
}  // namespace kiln::planner::impacts_test
