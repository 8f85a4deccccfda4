#include "planner/migration.h"

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/source_path_for_test.h"
#include "model/provider.h"

namespace kiln::planner::migration_test {
namespace {

Step step_with(std::vector<Action> actions) {
  Step step;
  step.id = "kind/name:step";
  step.actions = std::move(actions);
  return step;
}

Step step_writing(ovsdb::Transaction transaction) {
  return step_with({Transact{Database::northbound, std::move(transaction)}});
}

Step after_migration(Step saved, const Step& current) {
  migrate_step(saved, {current, current}, {});
  return saved;
}

Uuid some_row() {
  return Uuid::parse("00000000-0000-4000-8000-000000000001").value();
}

TEST(Migration, adds_handshakes_but_no_other_guard) {
  Step current = step_with({});
  current.guards = {{"n1", HandshakeSucceeds{"192.0.2.11", 6642, "ovn-controller"}}};
  EXPECT_EQ(after_migration(step_with({}), current), current);
  current.guards = {{"n1", QuorumKept{}}};
  EXPECT_EQ(after_migration(step_with({}), current), step_with({}));
}

TEST(Migration, lets_the_stop_of_a_chassis_delete_its_flows) {
  const UnitAction mask{"ovn-controller.service", UnitVerb::mask};
  const Step current = step_with({StopChassis{}, mask});
  EXPECT_EQ(after_migration(step_with({UnitAction{"ovn-controller.service", UnitVerb::stop}, mask}), current),
            current);
}

TEST(Migration, adds_the_guard_of_a_bridge_only_to_the_same_rows) {
  Step saved = step_writing({ovsdb::Delete{"Port", {}}});
  Step current = step_with({ArmGuard{}, saved.actions.front(), DisarmGuard{}});
  saved.id = current.id = "bridge/n1/br0:rows";
  EXPECT_EQ(after_migration(saved, current), current);
  saved.actions = step_writing({ovsdb::Delete{"Bridge", {}}}).actions;
  EXPECT_EQ(after_migration(saved, current), saved);
  saved.id = "bridge/n1/br0:address";
  EXPECT_TRUE(after_migration(saved, current).actions.empty());
}

TEST(Migration, moves_the_bridge_mappings_with_their_port) {
  const ovsdb::Operation move = ovsdb::Delete{"Port", {}};
  const ovsdb::Value before = ovsdb::Value::string_map({{"ovn-bridge-mappings", "public:br-ex"}});
  Step saved = step_writing({move});
  Step current =
      step_writing({move, ovsdb::Mutate{"Open_vSwitch", {{"external_ids", "includes", before}}, {}}});
  saved.id = current.id = "bridge/n1/br-out:rows";
  EXPECT_EQ(after_migration(saved, current), current);
  EXPECT_EQ(after_migration(current, current), current);
}

TEST(Migration, replaces_the_program_of_the_provider_but_no_other_file) {
  const std::string path = std::string(kProviderProgramDirectory) + "/kiln";
  EXPECT_EQ(after_migration(step_with({CopyFile{"/other", "/a", "1"}, CopyFile{path, "/a", "1"}}),
                            step_with({CopyFile{"/other", "/b", "2"}, CopyFile{path, "/b", "2"}})),
            step_with({CopyFile{"/other", "/a", "1"}, CopyFile{path, "/b", "2"}}));
}

TEST(Migration, replaces_the_program_of_the_podman_plug_in_before_the_files_that_call_it) {
  const auto installing = [](const char* digest) {
    return step_with({CopyFile{"/usr/local/lib/kiln-podman/kiln", "/a", digest},
                      WriteFile{"/usr/local/libexec/netavark/kiln", "", 0755}});
  };
  EXPECT_EQ(after_migration(installing("1"), installing("2")), installing("2"));
}

TEST(Migration, adds_the_failover_settings_of_bgp_but_no_other_change) {
  const auto loading = [](const char* text) { return step_with({ConfigureBgp{"frr", text, ""}}); };
  const Step current = loading("router bgp 1\n bgp graceful-restart-disable\n");
  EXPECT_EQ(after_migration(loading("router bgp 1\n"), current), current);
  EXPECT_EQ(after_migration(loading("router bgp 2\n"), current), loading("router bgp 2\n"));
}

TEST(Migration, adds_the_failover_settings_to_the_configurations_that_c310742_wrote) {
  for (const std::string name : {"bird-2.0.12", "bird-2.17.1", "bird-defaults", "frr-10.3", "frr-defaults"}) {
    const auto loading = [&](const std::string& directory) {
      std::ostringstream text;
      text << std::ifstream(source_directory() + directory + name + ".conf").rdbuf();
      return step_with({ConfigureBgp{name.substr(0, name.find('-')), text.str(), ""}});
    };
    const Step saved = loading("/tests/compat/samples/c310742/bgp/");
    const Step current = loading("/tests/golden/bgp/");
    EXPECT_FALSE(std::get<ConfigureBgp>(saved.actions.front()).content.empty()) << name;
    EXPECT_EQ(after_migration(saved, current), current) << name;
  }
}

TEST(Migration, adds_the_risk_of_a_new_bridge_but_of_no_other_step) {
  for (const std::string id : {"bridge/n1/br-ex:rows", "chassis/n1:rows"}) {
    Step saved = step_with({});
    saved.id = id;
    saved.title = "create bridge br-ex";
    Step current = saved;
    current.risk = Risk::data_plane;
    EXPECT_EQ(after_migration(saved, current), id.starts_with("bridge/") ? current : saved);
  }
}

TEST(Migration, quotes_a_dhcp_option_but_keeps_its_value) {
  const auto inserting = [](const char* domain) {
    return step_writing({ovsdb::Insert{
        "DHCP_Options", {{"options", ovsdb::Value::string_map({{"domain_name", domain}})}}, some_row(), ""}});
  };
  EXPECT_EQ(after_migration(inserting("a.test"), inserting("\"a.test\"")), inserting("\"a.test\""));
  EXPECT_EQ(after_migration(inserting("a.test"), inserting("\"b.test\"")), inserting("a.test"));
}

TEST(Migration, adds_a_missing_check_once_before_the_deletion) {
  const ovsdb::Delete deletion{"Logical_Switch", ovsdb::by_uuid(some_row())};
  const ovsdb::Wait no_ports{deletion.table, deletion.where, {"ports"}, true, {}};
  const ovsdb::Wait no_acls{deletion.table, deletion.where, {"acls"}, true, {}};
  const Step current = step_writing({no_ports, no_acls, deletion});
  EXPECT_EQ(after_migration(step_writing({no_ports, deletion}), current), current);
  EXPECT_EQ(after_migration(current, current), current);
}

}  // namespace
}  // namespace kiln::planner::migration_test
