#include "ovsdb/remote.h"

#include <gtest/gtest.h>

#include <map>

#include "ovsdb/dump.h"
#include "ovsdb/leader.h"
#include "ovsdb/ovsdb_server_for_test.h"
#include "ovsdb/replica.h"
#include "ovsdb/standalone.h"

namespace kiln::ovsdb::remote_test {
namespace {

constexpr Duration kPatience{30000};

Remote remote_of(const OvsdbServer& server) {
  return {Remote::Method::unix_socket, server.socket(), 0};
}

TEST(Remote, is_read_into_its_normal_form) {
  for (const auto& [text, normal] :
       std::map<std::string, std::string>{{"ssl:192.0.2.11:6641", "ssl:192.0.2.11:6641"},
                                          {"tcp:[2001:DB8:0::1]:6641", "tcp:[2001:db8::1]:6641"},
                                          {"ssl:db.example.net:1", "ssl:db.example.net:1"},
                                          {"unix:/run/a:b.sock", "unix:/run/a:b.sock"}}) {
    const Result<Remote> remote = Remote::parse(text);
    ASSERT_TRUE(remote) << text;
    EXPECT_EQ(remote->text(), normal);
  }
}

TEST(Remote, errors_say_what_is_wrong) {
  for (const auto& [text, why] : std::map<std::string, std::string>{{"", "must begin with"},
                                                                    {"192.0.2.11:6641", "must begin with"},
                                                                    {"pssl:6641", "connects with `ssl:`"},
                                                                    {"tcp:192.0.2.11", "port is missing"},
                                                                    {"tcp:[::1]", "port is missing"},
                                                                    {"tcp:::1:6641", "square brackets"},
                                                                    {"tcp:192.0.2.11:65536", "1 to 65535"},
                                                                    {"tcp:192.0.2.311:6641", "neither an IP"},
                                                                    {"tcp::6641", "neither an IP"},
                                                                    {"unix:", "path of the socket"}}) {
    const Result<Remote> remote = Remote::parse(text);
    ASSERT_FALSE(remote) << text;
    EXPECT_TRUE(remote.error().text().contains(why)) << text << ": " << remote.error().text();
  }
}

TEST(Remote, only_loopback_is_local) {
  for (const char* const text : {"unix:/a", "tcp:127.0.0.2:1", "tcp:[::1]:1", "tcp:localhost:1"})
    EXPECT_TRUE(Remote::parse(text)->is_local()) << text;
  for (const char* const text : {"tcp:192.0.2.1:1", "tcp:127.example.net:1", "tcp:[::2]:1"})
    EXPECT_FALSE(Remote::parse(text)->is_local()) << text;
}

TEST(LeaderFinder, skips_members_that_are_down_or_not_in_the_cluster) {
  const auto leader = OvsdbServer::cluster_of_one();
  const auto joining = OvsdbServer::joining();
  const auto down = OvsdbServer::standalone();
  down->stop();
  LeaderFinder finder({remote_of(*down), remote_of(*joining), remote_of(*leader)}, {}, "Small");
  const auto client = finder.connect(kPatience);
  ASSERT_TRUE(client) << client.error().text();
  EXPECT_EQ((*client)->status("Small", kPatience)->server_id,
            leader->connect()->status("Small", kPatience)->server_id);
}

TEST(LeaderFinder, refuses_remotes_of_two_clusters) {
  const auto one = OvsdbServer::cluster_of_one();
  const auto other = OvsdbServer::cluster_of_one();
  const auto client = LeaderFinder({remote_of(*one), remote_of(*other)}, {}, "Small").connect(kPatience);
  ASSERT_FALSE(client);
  EXPECT_TRUE(client.error().text().contains("different clusters")) << client.error().text();
}

TEST(LeaderFinder, refuses_a_leader_that_is_behind_or_in_another_cluster) {
  LeaderFinder finder({}, {}, "Small");
  DatabaseStatus status{"Small", "clustered", true, true, "c1", "s1", 10, "1.2.3"};
  EXPECT_TRUE(finder.check(status));
  status.index = 9;
  EXPECT_TRUE(finder.check(status).error().text().contains("stale"));
  status.index = 11;
  EXPECT_TRUE(finder.check(status));
  status.cluster_id = "c2";
  EXPECT_TRUE(finder.check(status).error().text().contains("not a member"));
}

class CountingStore : public ReplicaStore {
 public:
  const Row* find(const std::string& table, const Uuid& uuid) const override {
    return tables.contains(table) && tables.at(table).contains(uuid) ? &tables.at(table).at(uuid) : nullptr;
  }
  void put(const std::string& table, const Uuid& uuid, Row row) override {
    ++puts;
    tables[table][uuid] = std::move(row);
  }
  void erase(const std::string& table, const Uuid& uuid) override { tables[table].erase(uuid); }
  void reset(const Schema& /*schema*/) override {
    ++resets;
    tables.clear();
  }

  Tables tables;
  int puts = 0;
  int resets = 0;
};

struct Followed {
  explicit Followed(std::unique_ptr<OvsdbServer> started) : server(std::move(started)) {}

  void write(const Transaction& transaction) const {
    const auto client = LeaderFinder({remote_of(*server)}, {}, "Small").connect(kPatience);
    ASSERT_TRUE(client) << client.error().text();
    const auto results = (*client)->transact("Small", transaction, kPatience);
    ASSERT_TRUE(results) << results.error().text();
  }
  /// Updates the replica once, and compares it with a fresh read.
  void expect_in_step() {
    const Result<std::size_t> changed = replica.update(kPatience);
    ASSERT_TRUE(changed) << changed.error().text();
    EXPECT_EQ(store.tables["Switch"],
              server->connect()->read("Small", {{"Switch", {}}}, kPatience)->tables["Switch"]);
  }

  std::unique_ptr<OvsdbServer> server;
  LeaderFinder finder{{remote_of(*server)}, {}, "Small"};
  CountingStore store;
  Replica replica{finder, "Small", {{"Switch", {}}}, store};
};

Insert new_switch(const std::string& name) {
  return {"Switch", {{"name", name}, {"ids", Value::string_map({{"a", "1"}, {"b", "2"}})}}, {}, ""};
}

TEST(Replica, applies_inserts_changes_and_deletions_in_place) {
  Followed followed(OvsdbServer::standalone());
  followed.write({new_switch("one"), new_switch("two")});
  followed.expect_in_step();
  followed.write(
      {Update{"Switch", {{"name", "==", "one"}}, {{"ids", Value::string_map({{"b", "3"}, {"c", "4"}})}}}});
  followed.expect_in_step();
  followed.write({Delete{"Switch", {{"name", "==", "two"}}}});
  followed.expect_in_step();
  EXPECT_EQ(followed.store.puts, 3);
  EXPECT_EQ(followed.store.resets, 1);
  EXPECT_EQ(followed.replica.update(Duration{10}), 0U);
}

TEST(Replica, tells_of_changes_that_it_has_not_applied) {
  Followed followed(OvsdbServer::standalone());
  EXPECT_FALSE(followed.replica.is_current());
  followed.expect_in_step();
  EXPECT_TRUE(followed.replica.is_current());
  followed.write({new_switch("one")});
  for (const Deadline deadline(kPatience); followed.replica.is_current();)
    ASSERT_GT(deadline.left(), Duration{0});
  EXPECT_EQ(followed.store.puts, 0);
  followed.expect_in_step();
  EXPECT_TRUE(followed.replica.is_current());
}

TEST(Replica, keeps_the_replies_to_several_transactions_apart) {
  Followed followed(OvsdbServer::standalone());
  followed.expect_in_step();
  Transaction good{new_switch("one")};
  Transaction bad{Wait{"Switch", {{"name", "==", "none"}}, {"name"}, false, {}}};
  const std::string first = followed.replica.start_transaction(good).value();
  const std::string second = followed.replica.start_transaction(bad).value();
  ASSERT_TRUE(followed.replica.catch_up());
  EXPECT_EQ(followed.replica.finish_transaction(second, bad, kPatience).error().code(),
            ErrorCode::precondition);
  EXPECT_TRUE(followed.replica.finish_transaction(first, good, kPatience));
  EXPECT_EQ(followed.store.puts, 1);
}

TEST(Replica, resumes_with_only_the_missed_changes) {
  Followed followed(OvsdbServer::cluster_of_one());
  // The server keeps a history only while it is smaller than the database.
  Transaction many;
  for (int number = 0; number < 50; ++number) many.emplace_back(new_switch(std::to_string(number)));
  followed.write(many);
  followed.write({new_switch("before")});
  followed.expect_in_step();
  followed.server->stop();
  followed.server->start();
  followed.write({new_switch("missed")});
  followed.expect_in_step();
  EXPECT_EQ(followed.store.resets, 1);
  EXPECT_EQ(followed.store.puts, 52);
}

TEST(Replica, starts_over_if_the_server_has_no_history) {
  Followed followed(OvsdbServer::standalone());
  followed.write({new_switch("gone")});
  followed.expect_in_step();
  followed.server->stop();
  followed.server->start();
  followed.write({Delete{"Switch", {}}, new_switch("new")});
  followed.expect_in_step();
  EXPECT_EQ(followed.store.resets, 2);
}

TEST(Dump, is_a_standalone_file_without_ephemeral_columns) {
  const auto server = OvsdbServer::standalone();
  const auto client = server->connect();
  ASSERT_TRUE(client->transact("Small",
                               {Insert{"Port", {{"name", "p \"1\""}, {"up", true}, {"tag", 7}}, {}, "p"},
                                Insert{"Switch", {{"ports", NamedUuid{"p"}}}, {}, ""}},
                               kPatience));
  const Result<Dump> copy = dump(*client, "Small", kPatience);
  ASSERT_TRUE(copy) << copy.error().text();
  EXPECT_EQ(copy->schema_version, "1.2.3");
  EXPECT_FALSE(copy->content.contains("\"up\":true"));
  const Result<Standalone> file = read_standalone(copy->content);
  ASSERT_TRUE(file) << file.error().text();
  EXPECT_EQ(file->rows.at("Port").begin()->second, (Row{{"name", "p \"1\""}, {"tag", 7}}));
}

}  // namespace
}  // namespace kiln::ovsdb::remote_test
