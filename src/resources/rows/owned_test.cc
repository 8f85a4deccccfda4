#include "resources/rows/owned.h"

#include "resources/resource_for_test.h"

// Switches and ports that the file has elsewhere, or by another name, than their rows say.

namespace kiln::resources::whose_row_test {
namespace {

/// Switches #1 (ls1), #2 (ls2), …; and ports of them that are there.
class Moves : public ::testing::Test {
 protected:
  /// A port of the file.
  RowSpec& want(const std::string& on, const std::string& name, const std::string& nb_name = "") {
    RowSpec& port = port_of(bench.desired, on + '/' + name);
    port["name"] = nb_name;
    return port;
  }
  /// A row of a port, with the mark of `key`, on a switch.
  void see(int uuid, const std::string& key, const std::string& name, int on) {
    ports_[row(uuid)] = {{"name", name},
                         {"external_ids", ids({{kOwnerKey, "edge:logical-switch-port/" + key}})}};
    ports_of_[on].emplace_back(row(uuid));
    show();
  }
  void see_switch(int uuid, const std::string& name) {
    switches_[uuid] = name;
    show();
  }
  std::string steps(const std::string& key) { return bench.steps({"logical-switch-port", key}); }
  std::string verdict(const std::string& key) { return bench.verdict({"logical-switch-port", key}); }

  Bench bench;

 private:
  void show() {
    ovsdb::Table switches;
    for (const auto& [uuid, name] : switches_)
      switches[row(uuid)] = {{"name", name},
                             {"external_ids", ids({{kOwnerKey, "edge:logical-switch/" + name}})},
                             {"ports", ovsdb::Value::set(ports_of_[uuid])}};
    bench.see_rows(kCluster, Database::northbound, "Logical_Switch", switches);
    bench.see_rows(kCluster, Database::northbound, "Logical_Switch_Port", ports_);
    bench.see_rows(kCluster, Database::northbound, "DHCP_Options", {});
  }

  std::map<int, std::string> switches_{{1, "ls1"}, {2, "ls2"}};
  std::map<int, std::vector<ovsdb::Atom>> ports_of_;
  ovsdb::Table ports_;
};

std::string moved_to(const std::string& key, const std::string& was, int port, int from, int to) {
  const std::string kind = "logical-switch-port/";
  const auto number = [](int of) { return '#' + std::to_string(of); };
  return kind + key +
         ":row (risk data-plane, pool rows)\n  in OVN_Northbound\n    mutate Logical_Switch_Port " +
         number(port) + ": external_ids delete {kiln-owner=edge:" + kind + was +
         "} external_ids insert {kiln-owner=edge:" + kind + key + "}\n    wait Logical_Switch " + number(to) +
         " !=\n    mutate Logical_Switch " + number(from) + ": ports delete " + number(port) +
         "\n    mutate Logical_Switch " + number(to) + ": ports insert " + number(port) + '\n';
}

TEST_F(Moves, a_port_comes_to_another_switch_in_one_transaction_and_none_is_lost) {
  want("ls1", "vm1");
  want("ls2", "vm2", "ls1-vm2");
  see(3, "ls1/vm1", "ls1-vm1", 1);
  see(4, "ls1/vm2", "ls1-vm2", 1);
  EXPECT_EQ(verdict("ls2/vm2"),
            "kiln-owner: edge:logical-switch-port/ls1/vm2 -> edge:logical-switch-port/ls2/vm2\n"
            "switch: ls1 -> ls2\n");
  EXPECT_EQ(steps("ls2/vm2"), moved_to("ls2/vm2", "ls1/vm2", 4, 1, 2));
  EXPECT_EQ(bench.planned({"logical-switch-port", "ls2/vm2"}).front().title,
            "move logical switch port ls1-vm2 from ls1 to ls2");
  EXPECT_EQ(bench.all_of("logical-switch-port"), "{ls1/vm1, ls2/vm2}");
}

TEST_F(Moves, new_addresses_come_in_the_same_transaction) {
  want("ls2", "vm2", "ls1-vm2")["addresses"] = Texts{"02:ac:10:ff:00:0b"};
  see(4, "ls1/vm2", "ls1-vm2", 1);
  EXPECT_NE(steps("ls2/vm2").find("    update Logical_Switch_Port #4: addresses=02:ac:10:ff:00:0b\n"),
            std::string::npos)
      << steps("ls2/vm2");
}

TEST_F(Moves, a_protected_port_may) {
  want("ls2", "vm2", "ls1-vm2").protect = true;
  see(4, "ls1/vm2", "ls1-vm2", 1);
  EXPECT_EQ(bench.all_of("logical-switch-port"), "{ls2/vm2}");
}

TEST_F(Moves, a_switch_that_goes_waits_for_the_ports_that_leave_it) {
  want("ls2", "vm2", "ls1-vm2");
  see(4, "ls1/vm2", "ls1-vm2", 1);
  EXPECT_EQ(bench.needs(logical_switch_id("ls1")), "listener/nb\nlogical-switch-port/ls2/vm2\n");
}

TEST_F(Moves, two_ports_exchange_their_switches) {
  want("ls1", "vm", "b");
  want("ls2", "vm", "a");
  see(4, "ls1/vm", "a", 1);
  see(5, "ls2/vm", "b", 2);
  EXPECT_EQ(steps("ls2/vm"), moved_to("ls2/vm", "ls1/vm", 4, 1, 2));
  EXPECT_EQ(steps("ls1/vm"), moved_to("ls1/vm", "ls2/vm", 5, 2, 1));
}

// The first of two transactions was written when kiln was killed.
TEST_F(Moves, a_mark_that_two_have_for_a_moment_is_told_by_the_name) {
  want("ls1", "vm", "b");
  want("ls2", "vm", "a");
  see(4, "ls2/vm", "a", 2);
  see(5, "ls2/vm", "b", 2);
  EXPECT_EQ(verdict("ls2/vm"), "as wanted");
  EXPECT_EQ(steps("ls1/vm"), moved_to("ls1/vm", "ls2/vm", 5, 2, 1));
}

TEST_F(Moves, a_chain_of_ports_moves_and_a_new_one_takes_the_free_place) {
  see_switch(3, "ls3");
  want("ls1", "vm", "new");
  want("ls2", "vm", "a");
  want("ls3", "vm", "b");
  see(4, "ls1/vm", "a", 1);
  see(5, "ls2/vm", "b", 2);
  EXPECT_EQ(steps("ls2/vm"), moved_to("ls2/vm", "ls1/vm", 4, 1, 2));
  EXPECT_EQ(steps("ls3/vm"), moved_to("ls3/vm", "ls2/vm", 5, 2, 3));
  EXPECT_EQ(verdict("ls1/vm"), "absent");
}

TEST_F(Moves, a_port_whose_new_name_was_that_of_one_that_goes_keeps_its_row) {
  want("ls1", "vm1", "b");
  see(4, "ls1/vm1", "a", 1);
  see(5, "ls1/vm2", "b", 1);
  EXPECT_EQ(verdict("ls1/vm1"), "name: a -> b\n");
  EXPECT_EQ(bench.all_of("logical-switch-port"), "{ls1/vm1, ls1/vm2}");
}

TEST_F(Moves, a_port_that_somebody_gave_to_another_switch_comes_back) {
  want("ls1", "vm1");
  see(4, "ls1/vm1", "ls1-vm1", 2);
  EXPECT_EQ(verdict("ls1/vm1"), "switch: ls2 -> ls1\n");
  EXPECT_EQ(steps("ls1/vm1"),
            "logical-switch-port/ls1/vm1:row (risk data-plane, pool rows)\n"
            "  in OVN_Northbound\n"
            "    wait Logical_Switch #1 !=\n"
            "    mutate Logical_Switch #2: ports delete #4\n"
            "    mutate Logical_Switch #1: ports insert #4\n");
}

TEST_F(Moves, a_row_that_moved_away_keeps_its_uuid_and_a_new_one_of_its_old_name_has_another) {
  const std::string mark = "edge:logical-switch-port/ls1/vm";
  const Look look = bench.rows_look(Database::northbound, "Logical_Switch_Port");
  const auto holds = [&](const std::string& by) {
    ovsdb::Table rows;
    rows[row_uuid(mark)]["external_ids"] = ids({{kOwnerKey, by}});
    bench.see(kCluster, look, RowsSeen(rows));
    return fresh_uuid(bench.facts, catalog::logical_switch_port(), mark);
  };
  EXPECT_EQ(holds(mark), row_uuid(mark));
  EXPECT_EQ(holds("edge:logical-switch-port/ls2/vm"), row_uuid(mark + "#2"));
}

TEST_F(Moves, what_moved_says_of_a_switch_holds_for_its_ports) {
  want("new", "vm1");
  switch_of(bench.desired, "new").moved = "ls1";
  see(4, "ls1/vm1", "ls1-vm1", 1);
  EXPECT_EQ(bench.verdict(logical_switch_id("new")),
            "kiln-owner: edge:logical-switch/ls1 -> edge:logical-switch/new\nname: ls1 -> new\n");
  EXPECT_EQ(bench.steps(logical_switch_id("new")),
            "logical-switch/new:row (pool rows)\n"
            "  in OVN_Northbound\n"
            "    mutate Logical_Switch #1: external_ids delete {kiln-owner=edge:logical-switch/ls1}"
            " external_ids insert {kiln-owner=edge:logical-switch/new}\n"
            "    update Logical_Switch #1: name=new\n"
            "    mutate Logical_Switch #1: external_ids delete kiln-moved-from"
            " external_ids insert {kiln-moved-from=ls1}\n");
  EXPECT_EQ(verdict("new/vm1"),
            "kiln-owner: edge:logical-switch-port/ls1/vm1 -> edge:logical-switch-port/new/vm1\n"
            "name: ls1-vm1 -> new-vm1\n");
  EXPECT_EQ(bench.planned({"logical-switch-port", "new/vm1"}).front().title,
            "rename logical switch port ls1-vm1 to new-vm1");
  EXPECT_EQ(bench.all_of(catalog::logical_switch().name), "{ls2, new}");
  EXPECT_EQ(bench.all_of("logical-switch-port"), "{new/vm1}");
}

TEST_F(Moves, moved_is_harmless_once_it_was_applied) {
  want("ls2", "web").moved = "ls1/vm1";
  switch_of(bench.desired, "ls2").moved = "ls0";
  see(4, "ls2/web", "ls2-web", 2);
  EXPECT_EQ(bench.verdict(logical_switch_id("ls2")), "as wanted");
  EXPECT_EQ(verdict("ls2/web"), "as wanted");
}

TEST_F(Moves, a_switch_does_not_get_a_name_that_somebody_elses_has) {
  want("new", "vm1");
  switch_of(bench.desired, "new").moved = "ls1";
  see_switch(3, "new");
  const Look look = bench.rows_look(Database::northbound, "Logical_Switch");
  ovsdb::Table switches = bench.facts.seen<RowsSeen>(kCluster, look)->rows();
  switches[row(3)]["external_ids"] = ids({});
  bench.see(kCluster, look, RowsSeen(switches));
  EXPECT_EQ(bench.verdict(logical_switch_id("new")),
            "foreign: a logical switch new already exists and is not managed by kiln");
}

}  // namespace
}  // namespace kiln::resources::whose_row_test
