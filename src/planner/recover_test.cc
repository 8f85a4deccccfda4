#include "planner/recover.h"

#include <gtest/gtest.h>

#include <map>

#include "base/text.h"

namespace kiln::planner {
namespace {

constexpr Database kNb = Database::northbound;
constexpr const char* kCluster = "aaaaaaaa-0000-4000-8000-000000000000";
constexpr const char* kNewCluster = "bbbbbbbb-0000-4000-8000-000000000000";

std::string address_of(int node) {
  return "ssl:192.0.2.1" + std::to_string(node) + ":6643";
}
std::string name_of(int node) {
  return "n" + std::to_string(node);
}

/// Three centrals whose northbound has lost its majority: n1 runs, n2 and n3 are dead.
class RecoverTest : public testing::Test {
 protected:
  RecoverTest() {
    desired_.cluster.name = "edge";
    desired_.central.election_timer_ms = 4000;
    add_node(1);
    holds(1, 5, 120);
    for (const int node : {2, 3}) {
      add_node(node);
      dies(node);
    }
  }

  void add_node(int number) {
    NodeSpec node;
    node.name = name_of(number);
    node.order = number;
    node.address = "192.0.2.1" + std::to_string(number);
    desired_.nodes[node.name] = node;
    silent(number);
  }
  void silent(int number) {
    for (const Probe& probe : recovery_probes(desired_, kNb))
      if (probe.host == name_of(number)) facts_.set(probe, Unknown{"does not answer"});
  }
  void dies(int number) {
    auto node = desired_.nodes.extract(name_of(number));
    node.mapped().state = "dead";
    desired_.dead.insert(std::move(node));
    facts_.set({name_of(number), HostLook{}}, Unknown{"does not answer"});
  }
  void empty_disk(int number) {
    for (const Probe& probe : recovery_probes(desired_, kNb))
      if (probe.host == name_of(number)) facts_.set(probe, Absent{});
  }
  /// The node answers and has a member's file; its log ends there.
  void holds(int number, std::int64_t term, std::int64_t index, const std::string& cluster = kCluster,
             std::set<std::string> members = {address_of(1), address_of(2), address_of(3)}) {
    empty_disk(number);
    const HostName host = name_of(number);
    facts_.set({host, DatabaseFileLook{kNb}}, Seen{DatabaseFileSeen{.clustered = true,
                                                                    .cluster_id = cluster,
                                                                    .server_id = "1234",
                                                                    .local_address = address_of(number)}});
    facts_.set({host, DatabaseLogLook{kNb}}, Seen{DatabaseLogSeen{.term = term,
                                                                  .index = index,
                                                                  .committed = index - 1,
                                                                  .members = std::move(members),
                                                                  .replaced = {}}});
    runs(number, false);
  }
  /// Its server runs, and is connected to a majority or is not.
  void runs(int number, bool connected) {
    DatabaseSeen server;
    server.model = "clustered";
    server.connected = connected;
    facts_.set({name_of(number), DatabaseLook{kNb}}, Seen{server});
    UnitSeen unit;
    unit.active_state = "active";
    facts_.set({name_of(number), UnitLook{std::string(server_unit(kNb))}}, Seen{unit});
  }
  /// Whom its server heard when: milliseconds ago, by node.
  void hears(int number, const std::map<int, std::int64_t>& others) {
    RaftSeen raft;
    raft.status = "cluster member";
    raft.role = "candidate";
    raft.leader = "unknown";
    raft.servers.push_back({.server_id = "1234",
                            .address = address_of(number),
                            .self = true,
                            .match_index = {},
                            .last_message_ms = {}});
    for (const auto& [other, ms] : others)
      raft.servers.push_back({.server_id = "abcd",
                              .address = address_of(other),
                              .self = false,
                              .match_index = {},
                              .last_message_ms = ms});
    facts_.set({name_of(number), RaftLook{kNb}}, Seen{raft});
  }
  void stopped(int number) {
    facts_.set({name_of(number), DatabaseLook{kNb}}, Absent{});
    UnitSeen unit;
    unit.active_state = "inactive";
    facts_.set({name_of(number), UnitLook{std::string(server_unit(kNb))}}, Seen{unit});
  }
  void replaced(int number, const std::string& cluster) {
    auto log = *facts_.seen<DatabaseLogSeen>(name_of(number), DatabaseLogLook{kNb});
    log.replaced = {cluster};
    facts_.set({name_of(number), DatabaseLogLook{kNb}}, Seen{log});
  }

  Recovery plan() { return plan_recovery(desired_, facts_, kNb); }
  std::string refusals() {
    const Recovery recovery = plan();
    EXPECT_TRUE(recovery.refusals.empty() || recovery.plan.steps.empty());
    return join(recovery.refusals, "\n");
  }
  /// "n1 stop …; n1 create … <- stop-n1": each step's actions, and what it waits for.
  std::string steps() {
    const Recovery recovery = plan();
    std::string text = join(recovery.refusals, "\n");
    const std::string prefix = "recover/nb:";
    for (const Step& step : recovery.plan.steps) {
      std::vector<std::string> actions;
      for (const Action& action : step.actions) actions.push_back(describe(action));
      std::vector<std::string> needs;
      for (const StepNeed& need : step.needs) needs.push_back(need.step.substr(prefix.size()));
      text += step.id.substr(prefix.size()) + ": " + join(actions, ", ") +
              (needs.empty() ? "" : " <- " + join(needs, " ")) + '\n';
    }
    return text;
  }

  RunInput desired_;
  Facts facts_;
};

TEST_F(RecoverTest, the_only_survivor_becomes_a_new_cluster) {
  EXPECT_EQ(steps(),
            "stop-n1: stop ovn-ovsdb-server-nb.service\n"
            "recreate: recreate OVN_Northbound at ssl:192.0.2.11:6643 with the rows of cluster " +
                std::string(kCluster) +
                " <- stop-n1\n"
                "start: start ovn-ovsdb-server-nb.service"
                " <- recreate\n");
  const Recovery recovery = plan();
  EXPECT_EQ(recovery.survivors, (std::vector<Survivor>{{"n1", 5, 120, 119}}));
  EXPECT_EQ(recovery.lost, (std::vector<std::string>{
                               "n2 (ssl:192.0.2.12:6643), which is marked as dead in the configuration",
                               "n3 (ssl:192.0.2.13:6643), which is marked as dead in the configuration"}));
  EXPECT_EQ(recovery.plan.steps.back().gates,
            (std::vector<Gate>{{"n1", DatabaseConnected{kNb}, Duration{60000}}}));
}

TEST_F(RecoverTest, clients_are_told_while_no_server_runs) {
  facts_.set({"n1", AppctlLook{"ovn-northd", "status"}}, Seen{TextSeen{"Status: standby"}});
  facts_.set({"n1", AppctlLook{"ovn-controller", "connection-status"}}, Seen{TextSeen{"connected"}});
  EXPECT_NE(steps().find("reset-northd-n1: appctl ovn-northd nb-cluster-state-reset <- recreate\n"
                         "start: start "
                         "ovn-ovsdb-server-nb.service <- recreate reset-northd-n1\n"),
            std::string::npos)
      << steps();
  EXPECT_EQ(steps().find("controller"), std::string::npos);
}

/// Five members, of which two survive.
class RecoverOfFive : public RecoverTest {
 protected:
  RecoverOfFive() {
    const std::set<std::string> five = {address_of(1), address_of(2), address_of(3), address_of(4),
                                        address_of(5)};
    holds(1, 5, 120, kCluster, five);
    add_node(4);
    holds(4, 5, 121, kCluster, five);
    add_node(5);
    dies(5);
  }
};

/// All three answer, and the log of n1 goes furthest; n3 alone runs.
class RecoverOfThree : public RecoverTest {
 protected:
  RecoverOfThree() {
    for (const int node : {1, 2, 3}) {
      desired_.dead.erase(name_of(node));
      add_node(node);
      holds(node, 5, 124 - node);
    }
    stopped(1);
    stopped(2);
  }
  void refused(int number, const std::string& why) {
    auto file = *facts_.seen<DatabaseFileSeen>(name_of(number), DatabaseFileLook{kNb});
    file.refused = why;
    facts_.set({name_of(number), DatabaseFileLook{kNb}}, Seen{file});
    stopped(number);
  }
};

TEST_F(RecoverOfFive, the_longest_log_is_kept_and_the_other_put_aside_once_it_runs) {
  EXPECT_EQ(steps(),
            "stop-n1: stop ovn-ovsdb-server-nb.service\n"
            "stop-n4: stop ovn-ovsdb-server-nb.service\n"
            "recreate: recreate OVN_Northbound at ssl:192.0.2.14:6643 with the rows of cluster " +
                std::string(kCluster) +
                " <- stop-n1 stop-n4\n"
                "start: start ovn-ovsdb-server-nb.service <- recreate\n"
                "retire-n1: move /var/lib/ovn/ovnnb_db.db to an archive directory <- start stop-n1\n");
}

TEST_F(RecoverOfFive, a_later_term_goes_further_than_a_higher_index) {
  auto log = *facts_.seen<DatabaseLogSeen>("n1", DatabaseLogLook{kNb});
  log.term = 6;
  facts_.set({"n1", DatabaseLogLook{kNb}}, Seen{log});
  EXPECT_EQ(plan().survivors.front().node, "n1");
}

TEST_F(RecoverOfFive, of_equal_logs_the_first_node_of_the_file_keeps_its_own) {
  auto log = *facts_.seen<DatabaseLogSeen>("n1", DatabaseLogLook{kNb});
  log.index = 121;
  facts_.set({"n1", DatabaseLogLook{kNb}}, Seen{log});
  EXPECT_EQ(plan().survivors.front().node, "n1");
}

TEST_F(RecoverOfFive, one_whose_disk_is_empty_is_lost) {
  stopped(4);
  facts_.set({"n4", DatabaseFileLook{kNb}}, Absent{});
  facts_.set({"n4", DatabaseLogLook{kNb}}, Absent{});
  EXPECT_EQ(refusals(), "");
  EXPECT_EQ(plan().lost.at(2), "n4 (ssl:192.0.2.14:6643), which no longer has the database file");
}

TEST_F(RecoverTest, a_majority_that_answers_is_no_case) {
  add_node(4);
  const std::set<std::string> members = {address_of(1), address_of(4), address_of(2)};
  holds(1, 5, 120, kCluster, members);
  holds(4, 5, 120, kCluster, members);
  runs(1, true);
  runs(4, true);
  EXPECT_EQ(refusals(), "OVN_Northbound still has a majority, so there is nothing to recover");
  stopped(4);  // and n1 has not noticed yet
  EXPECT_EQ(refusals(),
            "a majority of the members still exists, on n1, n4: run `kiln apply` to start stopped servers; "
            "`journalctl -u ovn-ovsdb-server-nb.service` shows why a server cannot find the others");
}

// Two dead by the file's word, which only this machine does not reach.
TEST_F(RecoverTest, a_survivor_that_finds_a_majority_is_not_recovered_from) {
  runs(1, true);
  EXPECT_EQ(
      refusals(),
      "n1 is connected to a majority of OVN_Northbound, so the nodes marked as dead are running and only the "
      "local machine cannot reach them; if you have just powered them off, wait two election timers (8 s)");
  runs(1, false);
  EXPECT_EQ(refusals(), "");
}

TEST_F(RecoverTest, who_was_heard_lately_is_not_dead) {
  hears(1, {{2, 3000}, {3, 9000}});
  EXPECT_EQ(refusals(),
            "n1 received a message from ssl:192.0.2.12:6643 3000 ms ago, so that server is running; if you "
            "have just powered it off, wait two election timers (8 s)");
  EXPECT_EQ(plan().patience, Duration{5001});
  hears(1, {{2, 8001}, {3, 9000}});
  EXPECT_EQ(refusals(), "");
  EXPECT_EQ(plan().patience, Duration{0});
}

TEST_F(RecoverTest, a_survivor_that_does_not_say_whom_it_hears_is_asked_again) {
  facts_.set({"n1", RaftLook{kNb}}, Unknown{"expected a server of cluster/status, found:     19d8 (19"});
  EXPECT_EQ(refusals(),
            "n1: its server does not report which members it is in contact with: cluster/status of "
            "OVN_Northbound: expected a server of cluster/status, found:     19d8 (19");
  EXPECT_EQ(plan().patience, Duration{0});
}

// Half of an answer would make a minority of five a majority of three, or the other way round.
TEST_F(RecoverTest, members_that_a_server_and_its_file_tell_otherwise_are_asked_again) {
  hears(1, {{2, 90000}});
  EXPECT_EQ(refusals(),
            "n1: its server lists ssl:192.0.2.11:6643, ssl:192.0.2.12:6643 as members, but its database file "
            "lists ssl:192.0.2.11:6643, ssl:192.0.2.12:6643, ssl:192.0.2.13:6643: try again");
}

TEST_F(RecoverTest, a_server_of_no_node_is_an_applys_to_let_go_while_a_majority_is_there) {
  add_node(4);
  for (const int node : {1, 4}) {
    holds(node, 5, 120, kCluster, {address_of(1), address_of(4), address_of(8)});
    runs(node, true);
    auto log = *facts_.seen<DatabaseLogSeen>(name_of(node), DatabaseLogLook{kNb});
    log.ids = {{address_of(1), "1234"}, {address_of(4), "4444"}, {address_of(8), "8888"}};
    facts_.set({name_of(node), DatabaseLogLook{kNb}}, Seen{log});
  }
  EXPECT_EQ(join(plan_recovery(desired_, facts_, kNb, {"8888"}).refusals, "\n"),
            "OVN_Northbound still has a majority, so there is nothing to recover; `kiln apply` removes "
            "members that match no node");
}

TEST_F(RecoverTest, a_server_of_no_node_is_lost_once_it_is_forgotten_and_nobody_hears_it) {
  holds(1, 5, 120, kCluster, {address_of(1), address_of(8), address_of(9)});
  auto log = *facts_.seen<DatabaseLogSeen>("n1", DatabaseLogLook{kNb});
  log.ids = {{address_of(1), "1234"}, {address_of(8), "8888"}, {address_of(9), "9999"}};
  facts_.set({"n1", DatabaseLogLook{kNb}}, Seen{log});
  EXPECT_EQ(refusals(),
            "server 8888 (ssl:192.0.2.18:6643) is a member, but matches no node in the configuration: add "
            "its host as a node, or, if the server is permanently lost, use --forget 8888\n"
            "server 9999 (ssl:192.0.2.19:6643) is a member, but matches no node in the configuration: add "
            "its host as a node, or, if the server is permanently lost, use --forget 9999");
  const auto refusals_without = [&](const std::vector<std::string>& forgotten) {
    return join(plan_recovery(desired_, facts_, kNb, forgotten).refusals, "\n");
  };
  EXPECT_EQ(refusals_without({"8888", "9999-0000", "1234"}),
            "--forget 1234: no member of OVN_Northbound outside the configuration has this id");
  EXPECT_EQ(refusals_without({"8888", "9999"}), "");
  hears(1, {{8, 100}, {9, 90000}});
  EXPECT_EQ(refusals_without({"8888", "9999"}),
            "n1 received a message from ssl:192.0.2.18:6643 100 ms ago, so that server is running; if you "
            "have just powered it off, wait two election timers (8 s)");
}

// Hosts say themselves that their servers have stopped; the third has not noticed yet.
TEST_F(RecoverOfThree, a_survivor_beside_refused_files_may_still_believe_in_its_majority) {
  refused(1, "record 41");
  refused(2, "record 39");
  runs(3, true);
  EXPECT_EQ(refusals(), "");
}

TEST_F(RecoverTest, a_member_that_only_does_not_answer_may_come_back) {
  add_node(4);
  holds(1, 5, 120, kCluster, {address_of(1), address_of(2), address_of(4)});
  EXPECT_EQ(refusals(),
            "n4 may come back: file /var/lib/ovn/ovnnb_db.db: does not answer; if it is permanently lost, "
            "set `state = \"dead\"`");
}

// Seen in the lab: two of three did not accept what a leader sent after a reboot of all
// (docs/guides/backup.md).
TEST_F(RecoverOfThree, whose_servers_refuse_their_files_are_lost_though_their_logs_go_further) {
  refused(1, "record 41");
  refused(2, "record 39");
  const Recovery recovery = plan();
  EXPECT_EQ(recovery.survivors.front().node, "n3");
  EXPECT_EQ(recovery.lost,
            (std::vector<std::string>{
                "n1 (ssl:192.0.2.11:6643), whose server rejects its database file: record 41",
                "n2 (ssl:192.0.2.12:6643), whose server rejects its database file: record 39"}));
  EXPECT_EQ(steps(),
            "stop-n3: stop ovn-ovsdb-server-nb.service\n"
            "recreate: recreate OVN_Northbound at ssl:192.0.2.13:6643 with the rows of cluster " +
                std::string(kCluster) +
                " <- stop-n3\n"
                "start: start ovn-ovsdb-server-nb.service <- recreate\n"
                "retire-n1: move /var/lib/ovn/ovnnb_db.db to an archive directory <- start\n"
                "retire-n2: move /var/lib/ovn/ovnnb_db.db to an archive directory <- start\n");
}

TEST_F(RecoverOfThree, one_whose_server_refuses_its_file_leaves_a_majority) {
  refused(1, "record 41");
  EXPECT_EQ(refusals(),
            "a majority of the members still exists, on n2, n3, n1: run `kiln apply` to start stopped "
            "servers; `journalctl -u ovn-ovsdb-server-nb.service` shows why a server cannot find the others");
}

TEST_F(RecoverOfThree, where_all_servers_refuse_their_files_the_longest_log_is_kept) {
  for (const int node : {1, 2, 3}) refused(node, "record 41");
  EXPECT_EQ(refusals(), "");
  EXPECT_EQ(plan().survivors.front(), (Survivor{"n1", 5, 123, 122, "record 41"}));
  EXPECT_EQ(plan().lost.size(), 2u);
}

TEST_F(RecoverTest, a_member_of_no_node_of_the_file_may_come_back) {
  holds(1, 5, 120, kCluster, {address_of(1), address_of(2), address_of(9)});
  EXPECT_EQ(refusals(),
            "ssl:192.0.2.19:6643 is a member, but matches no node in the configuration: add its host as a "
            "node, or, if "
            "the server is permanently lost, use --forget ID");
}

TEST_F(RecoverTest, one_that_is_called_dead_and_answers_is_not) {
  facts_.set({"n2", HostLook{}}, Seen{HostSeen{}});
  EXPECT_EQ(refusals(), "n2 is marked dead but is reachable: set `state = \"absent\"` to remove it");
}

TEST_F(RecoverTest, without_a_file_there_is_nothing_to_recover_from) {
  empty_disk(1);
  EXPECT_EQ(refusals(),
            "no reachable node has a database file for OVN_Northbound: bring back a node that has the file, "
            "or restore a "
            "backup");
  silent(1);
  EXPECT_EQ(refusals(),
            "n1: file /var/lib/ovn/ovnnb_db.db: does not answer\n"
            "no reachable node has a database file for OVN_Northbound: bring back a node that has the file, "
            "or restore a "
            "backup");
}

TEST_F(RecoverTest, a_log_that_cannot_be_read_is_told) {
  facts_.set({"n1", DatabaseLogLook{kNb}}, Unknown{"ovsdb-tool: syntax error"});
  EXPECT_EQ(refusals(),
            "n1: cannot read the log in its database file: log in /var/lib/ovn/ovnnb_db.db: ovsdb-tool: "
            "syntax error");
}

TEST_F(RecoverTest, two_clusters_that_nobody_has_replaced_are_not_chosen_from) {
  add_node(4);
  holds(4, 9, 900, kNewCluster, {address_of(4)});
  EXPECT_EQ(refusals(), "the nodes hold 2 different clusters of OVN_Northbound: " + std::string(kCluster) +
                            ", " + kNewCluster);
}

// Killed after the file was made anew, and before its server ran.
TEST_F(RecoverOfFive, what_was_made_anew_is_started_and_the_rest_put_aside) {
  holds(4, 1, 2, kNewCluster, {address_of(4)});
  replaced(4, kCluster);
  stopped(4);
  stopped(1);
  EXPECT_EQ(steps(),
            "start: start ovn-ovsdb-server-nb.service\n"
            "retire-n1: move /var/lib/ovn/ovnnb_db.db to an archive directory <- start\n");
}

// Killed while the others were put aside; a reboot has started what was stopped.
TEST_F(RecoverOfFive, an_old_server_that_runs_again_is_stopped_and_its_file_put_aside) {
  holds(4, 1, 2, kNewCluster, {address_of(4)});
  replaced(4, kCluster);
  runs(4, true);
  EXPECT_EQ(steps(),
            "stop-n1: stop ovn-ovsdb-server-nb.service\n"
            "start: start ovn-ovsdb-server-nb.service <- stop-n1\n"
            "retire-n1: move /var/lib/ovn/ovnnb_db.db to an archive directory <- start stop-n1\n");
}

TEST_F(RecoverOfFive, a_replaced_cluster_that_has_its_majority_again_is_not_put_aside) {
  holds(4, 1, 2, kNewCluster, {address_of(4)});
  replaced(4, kCluster);
  runs(4, true);
  runs(1, true);
  EXPECT_EQ(refusals(), "n1: its cluster " + std::string(kCluster) +
                            " was replaced in an earlier recovery, but has a majority again: power off the "
                            "old cluster's members, or keep using the old cluster");
}

TEST_F(RecoverTest, a_new_cluster_whose_server_is_still_starting_is_waited_for) {
  holds(1, 1, 2, kNewCluster, {address_of(1)});
  replaced(1, kCluster);
  runs(1, false);
  EXPECT_EQ(steps(), "start: start ovn-ovsdb-server-nb.service\n");
  runs(1, true);
  EXPECT_EQ(refusals(), "OVN_Northbound still has a majority, so there is nothing to recover");
}

// Killed before the others have joined.
TEST_F(RecoverOfFive, what_is_left_to_join_is_an_applys) {
  holds(4, 1, 2, kNewCluster, {address_of(4)});
  replaced(4, kCluster);
  runs(4, true);
  empty_disk(1);
  EXPECT_TRUE(plan().apply_only);
  EXPECT_EQ(refusals(), "");
  // Once it has, there is nothing to recover.
  holds(1, 1, 9, kNewCluster, {address_of(1), address_of(4)});
  holds(4, 1, 9, kNewCluster, {address_of(1), address_of(4)});
  replaced(4, kCluster);
  runs(1, true);
  runs(4, true);
  EXPECT_FALSE(plan().apply_only);
  EXPECT_EQ(refusals(), "OVN_Northbound still has a majority, so there is nothing to recover");
}

TEST_F(RecoverOfThree, an_approval_holds_while_clients_write_and_daemons_start) {
  refused(1, "error reading record 101");
  refused(2, "error reading record 60");
  const Recovery approved = plan();
  ASSERT_EQ(approved.survivors.front().node, "n3");
  holds(3, 5, 122);
  EXPECT_TRUE(has_same_outcome(approved, plan()));
  facts_.set({"n1", AppctlLook{"ovn-northd", "status"}}, Seen{TextSeen{"Status: standby"}});
  EXPECT_NE(plan().plan, approved.plan);
  EXPECT_TRUE(has_same_outcome(approved, plan()));
}

TEST_F(RecoverOfFive, an_approval_ends_when_other_data_would_be_kept_or_lost) {
  const Recovery approved = plan();
  ASSERT_EQ(approved.survivors.front().node, "n4");
  const std::set<std::string> five = {address_of(1), address_of(2), address_of(3), address_of(4),
                                      address_of(5)};
  const auto holds_after = [&](const auto& change) {
    const Facts before = facts_;
    change();
    const bool same = has_same_outcome(approved, plan());
    facts_ = before;
    return same;
  };
  EXPECT_TRUE(holds_after([&] { holds(4, 6, 121, kCluster, five); }));
  EXPECT_FALSE(holds_after([&] { holds(1, 5, 122, kCluster, five); })) << "another survivor is ahead";
  EXPECT_FALSE(holds_after([&] { empty_disk(1); })) << "one more member is lost";
  EXPECT_FALSE(holds_after([&] { silent(1); })) << "a member may come back";
  EXPECT_FALSE(holds_after([&] {
    holds(1, 5, 100, kCluster, five);
    holds(4, 5, 110, kCluster, five);
  })) << "the kept log is shorter";
}

}  // namespace
}  // namespace kiln::planner
