#include "engine/observation/former_nodes.h"

#include <gtest/gtest.h>

#include "engine/fakes_for_test.h"
#include "resources/host/mark.h"
#include "resources/nb/roster.h"

namespace kiln::engine {
namespace {

Facts with_roster(const std::map<std::string, std::string>& keys) {
  ovsdb::Table rows;
  rows[Uuid{}] = {{"external_ids", ovsdb::Value::string_map(keys)}};
  Facts facts;
  facts.set({kCluster, resources::roster_look()}, Seen(RowsSeen(rows)));
  return facts;
}

RunInput with_nodes(const std::vector<std::string>& names) {
  RunInput desired;
  for (const std::string& name : names) {
    NodeSpec& node = desired.nodes[name];
    node.name = name;
    node.address = "192.0.2.1" + name.substr(1);
  }
  return desired;
}

/// Of the northbound's word, which anybody may have written there, only name and address count.
TEST(FormerNodes, are_absent_and_reached_as_this_machine_knows) {
  RunInput desired = with_nodes({"n1"});
  desired.ssh.identity_file = "/home/me/.ssh/id";
  const WayToNode way = [ssh = desired.ssh](const std::string& node, const std::string& address) {
    EXPECT_EQ(node + ' ' + address, "n4 192.0.2.14");
    return ssh_of("192.0.2.14 become=sudo jump=me@jump port=2222 user=admin", ssh);
  };
  const RunInput whole =
      with_former_nodes(desired,
                        with_roster({{"kiln-node-n1", "192.0.2.11"},
                                     {"kiln-node-n4", "192.0.2.14 host=evil jump=evil port=666 user=evil"}}),
                        way);
  ASSERT_EQ(whole.nodes.size(), 2U);
  EXPECT_FALSE(whole.nodes.at("n4").out_of_reach);
  EXPECT_EQ(whole.nodes.at("n4").ssh.host, "");
  const NodeSpec& node = whole.nodes.at("n4");
  EXPECT_TRUE(node.former);
  EXPECT_EQ(node.state, "absent");
  EXPECT_EQ(node.address, "192.0.2.14");
  EXPECT_FALSE(node.auto_services);
  EXPECT_EQ(node.ssh.port, 2222);
  EXPECT_EQ(node.ssh.user, "admin");
  EXPECT_EQ(node.ssh.become, "sudo");
  EXPECT_EQ(node.ssh.jump, "me@jump");
  EXPECT_EQ(node.ssh.identity_file, "/home/me/.ssh/id");
  EXPECT_TRUE(has_more_nodes(whole, desired));
  EXPECT_FALSE(whole.nodes.at("n1").former);
}

// The list of endpoints would have another order, and every ovn-northd would be started anew for it.
TEST(FormerNodes, have_the_place_that_their_names_have) {
  RunInput desired = with_nodes({"n1", "n3", "n4"});
  int order = 0;
  for (auto& [name, node] : desired.nodes) node.order = order++;
  const RunInput whole = with_former_nodes(
      desired, with_roster({{"kiln-node-n2", "192.0.2.12"}, {"kiln-node-n5", "192.0.2.15"}}));
  std::string names;
  for (const NodeSpec* node : whole.nodes_in_file_order()) names += node->name + ' ';
  EXPECT_EQ(names, "n1 n2 n3 n4 n5 ");
}

TEST(FormerNodes, whose_address_nobody_here_knows_are_not_contacted) {
  const RunInput desired = with_nodes({"n1"});
  const RunInput whole = with_former_nodes(desired, with_roster({{"kiln-node-n4", "192.0.2.14"}}));
  EXPECT_TRUE(whole.nodes.at("n4").out_of_reach);
  struct Reached : transport::Transport {
    Facts look(const HostName&, const std::vector<Look>&, Duration) override { return {}; }
    Result<transport::Outcome> act(const HostName&, const Action&, Duration) override {
      return transport::Outcome{};
    }
    Result<transport::DatabaseCopy> copy_database(const HostName&, Database, const std::string&,
                                                  Duration) override {
      return fail(ErrorCode::failed, "no");
    }
    transport::Counters counters() const override { return {}; }
    void add(const NodeSpec& node) override { ADD_FAILURE() << node.name; }
  } reached;
  reach_former_nodes(whole, reached);
}

TEST(FormerNodes, are_none_where_the_file_has_all_or_calls_them_dead) {
  RunInput desired = with_nodes({"n1", "n2"});
  desired.dead.insert(desired.nodes.extract("n2"));
  const RunInput whole = with_former_nodes(
      desired, with_roster({{"kiln-node-n1", "192.0.2.11"}, {"kiln-node-n2", "192.0.2.12"}}));
  EXPECT_EQ(whole.nodes.size(), 1U);
  EXPECT_FALSE(has_more_nodes(whole, desired));
}

/// A file without any of its centrals leads to no northbound.
TEST(FormerNodes, are_those_of_the_last_file_where_it_lost_all_that_hold_a_database) {
  RunInput desired = with_nodes({"n4"});
  desired.history.last_nodes = {{"n1", "192.0.2.11"}, {"n4", "192.0.2.14"}, {"n5", "192.0.2.15"}};
  Facts facts;
  facts.set({kCluster, resources::roster_look()}, Absent{});
  // As in a bring-up: nobody was a member.
  EXPECT_EQ(with_former_nodes(desired, facts).nodes.size(), 1U);
  desired.history.members[Database::northbound] = {"n1"};
  const RunInput whole = with_former_nodes(desired, facts);
  ASSERT_EQ(whole.nodes.size(), 3U);
  EXPECT_TRUE(whole.nodes.at("n1").former && whole.nodes.at("n5").former);
  EXPECT_EQ(whole.nodes.at("n5").address, "192.0.2.15");
  // One that is there and cannot be asked knows better.
  facts.set({kCluster, resources::roster_look()}, Unknown{"no member answered"});
  EXPECT_EQ(with_former_nodes(desired, facts).nodes.size(), 1U);
  facts.set({kCluster, resources::roster_look()}, Absent{});
  desired.options.new_database = true;
  EXPECT_EQ(with_former_nodes(desired, facts).nodes.size(), 1U);
}

TEST(FormerNodes, are_none_where_the_databases_are_of_others) {
  RunInput desired = with_nodes({"n1"});
  desired.cluster.central_ips = {"192.0.2.99"};
  EXPECT_EQ(with_former_nodes(desired, with_roster({{"kiln-node-n4", "192.0.2.14"}})).nodes.size(), 1U);
}

/// Whoever may write to the northbound must not make kiln run anything here.
TEST(FormerNodes, are_only_what_a_file_could_say) {
  const RunInput desired = with_nodes({"n1"});
  for (const auto& [name, value] : std::vector<std::pair<std::string, std::string>>{
           {"n4", ""}, {"n4", "-oProxyCommand=x"}, {"n4", "not an address"}, {"../n4", "192.0.2.14"}})
    EXPECT_EQ(with_former_nodes(desired, with_roster({{"kiln-node-" + name, value}})).nodes.size(), 1U)
        << name << ": " << value;
  for (const char* way :
       {"192.0.2.14 jump=-oProxyCommand=touch", "192.0.2.14 user=-x", "192.0.2.14 host=-x",
        "192.0.2.14 become=/bin/sh", "192.0.2.14 port=0", "192.0.2.14 port=22x", "192.0.2.14 host-key=x"})
    EXPECT_FALSE(ssh_of(way, {})) << way;
}

TEST(FormerNodes, leave_before_another_name_comes_to_their_machine) {
  RunInput desired = with_nodes({"n1", "n9"});
  desired.nodes.at("n9").address = "192.0.2.14";
  const RunInput whole = with_former_nodes(
      desired, with_roster({{"kiln-node-n1", "192.0.2.11"}, {"kiln-node-n4", "192.0.2.14"}}));
  EXPECT_TRUE(whole.nodes.contains("n4"));
  EXPECT_FALSE(whole.nodes.contains("n9"));
  ASSERT_TRUE(whole.waiting.contains("n9"));
  EXPECT_EQ(whole.waiting.at("n9").after, "n4");
}

// An entry that somebody has written must not take a host of the file apart.
TEST(FormerNodes, are_none_on_the_machine_of_a_node_of_the_file) {
  const RunInput desired = with_nodes({"n1", "n2"});
  const std::map<std::string, std::string> forged = {{"kiln-node-n1", "192.0.2.11"},
                                                     {"kiln-node-n9", "192.0.2.12"}};
  std::map<std::string, std::string> beside = forged;
  beside["kiln-node-n2"] = "192.0.2.12";
  EXPECT_FALSE(with_former_nodes(desired, with_roster(beside)).nodes.contains("n9"));
  // Nor where its own entry was taken away, or changed.
  Facts facts = with_roster(forged);
  FileSeen mark;
  mark.content = "# made by kiln for edge:mark/n2; changes here are undone by the next apply\n";
  facts.set({"n2", FileLook{"/etc/kiln/deployment"}}, mark);
  const RunInput whole = with_former_nodes(desired, facts);
  EXPECT_FALSE(whole.nodes.contains("n9"));
  EXPECT_TRUE(whole.nodes.contains("n2"));
}

TEST(FormerNodes, do_not_push_out_who_has_a_place_already) {
  RunInput desired = with_nodes({"n1", "n2"});
  desired.nodes.at("n2").address = "192.0.2.14";
  const RunInput whole = with_former_nodes(
      desired, with_roster({{"kiln-node-n2", "192.0.2.12"}, {"kiln-node-n4", "192.0.2.14"}}));
  EXPECT_TRUE(whole.nodes.contains("n2"));
  EXPECT_TRUE(whole.waiting.empty());
}

/// The journal remembers n1 and n3 as members; the configuration has only n1, which was reinstalled.
/// `of_n3` is the answer to everything that is asked of n3.
RunInput after_reinstallation(const Fact& of_n3, const Fact& mark_of_n1 = Absent{}) {
  RunInput desired = with_nodes({"n1"});
  Bench bench;
  HistorySource& history = bench.seams.history;
  history.members = [] {
    return std::map<Database, std::set<std::string>>{{Database::northbound, {"n1", "n3"}},
                                                     {Database::southbound, {"n1", "n3"}}};
  };
  history.last_nodes = [] {
    return std::map<std::string, std::string>{{"n1", "192.0.2.11"}, {"n3", "192.0.2.13"}};
  };
  history.way_to_former = [](const std::string&, const std::string&) { return std::optional(SshSpec()); };
  const auto look = [&](const RunInput& nodes) {
    Facts facts;
    facts.set({"n1", FileLook{resources::kMarkPath}}, mark_of_n1);
    const bool asks_n3 = nodes.nodes.contains("n3");
    const bool n3_is_empty = std::holds_alternative<Absent>(of_n3);
    facts.set({kCluster, resources::roster_look()},
              !asks_n3 || n3_is_empty ? Fact(Absent{}) : Fact(Unknown{"no quorum"}));
    for (const Database database : kClustered) {
      facts.set({"n1", DatabaseFileLook{database}}, Absent{});
      if (asks_n3) facts.set({"n3", DatabaseFileLook{database}}, of_n3);
    }
    return facts;
  };
  return with_all_nodes(desired, bench.seams, look).first;
}

TEST(FormerNodes, are_forgotten_if_they_were_reinstalled_too) {
  const RunInput whole = after_reinstallation(Absent{});
  EXPECT_EQ(whole.nodes.size(), 1U);
  EXPECT_EQ(whole.history.members_of(Database::northbound), std::set<std::string>{"n1"})
      << "kept for the warning";
}

TEST(FormerNodes, that_may_still_hold_a_database_only_prevent_a_second_one) {
  DatabaseFileSeen member;
  member.clustered = true;
  for (const Fact& of_n3 : {Fact(Unknown{"no route to host"}), Fact(Seen(member))}) {
    const RunInput whole = after_reinstallation(of_n3);
    EXPECT_EQ(whole.nodes.size(), 1U) << "nothing is deferred on a node that is not configured";
    EXPECT_EQ(whole.history.members_of(Database::northbound), (std::set<std::string>{"n1", "n3"}));
  }
}

TEST(FormerNodes, stay_while_a_configured_host_belongs_to_the_deployment) {
  EXPECT_TRUE(after_reinstallation(Absent{}, Seen(FileSeen{})).nodes.contains("n3"));
}

}  // namespace
}  // namespace kiln::engine
