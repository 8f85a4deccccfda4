#include "transport/connection.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "ovsdb/ovsdb_server_for_test.h"

namespace kiln::transport::connection_test {
namespace {

using ovsdb::Transaction;

constexpr Duration kTimeout{30000};
constexpr const char* kDatabase = "OVN_Northbound";
constexpr const char* kSchema = R"({"name": "OVN_Northbound", "version": "1.0.0", "tables": {
  "Logical_Switch": {"isRoot": true, "columns": {"ports": {"type": {
      "key": {"type": "uuid", "refTable": "Logical_Switch_Port"}, "min": 0, "max": "unlimited"}}}},
  "Logical_Switch_Port": {"columns": {"name": {"type": "string"},
                                      "tag": {"type": {"key": "integer", "min": 0, "max": 1}},
                                      "up": {"type": {"key": "boolean", "min": 0, "max": 1}}}}}})";
constexpr std::uint8_t kPorts = 200;
/// Together, the names are more than a connection considers a large write.
constexpr std::size_t kNameLength = 6000;

Uuid uuid_of(std::uint8_t number) {
  return {.bytes = {1, number}};
}

ovsdb::Insert port(std::uint8_t number) {
  return {.table = NewPorts::kTable,
          .row = {{"name", std::string(kNameLength, 'p') + std::to_string(number)}},
          .uuid = uuid_of(number),
          .uuid_name = ""};
}

ovsdb::Update update(std::uint8_t number, ovsdb::Row row) {
  return {.table = NewPorts::kTable, .where = ovsdb::by_uuid(uuid_of(number)), .row = std::move(row)};
}

/// `mutator` is "insert" or "delete". The server deletes a port that no switch lists.
ovsdb::Mutate in_switch(const char* mutator, std::uint8_t number) {
  return {.table = NewPorts::kSwitches,
          .where = {},
          .mutations = {{.column = "ports", .mutator = mutator, .value = uuid_of(number)}}};
}

/// A connection that has read an empty table, and then inserted many ports.
class AfterManyNewPorts : public ::testing::Test {
 public:
  void SetUp() override {
    ASSERT_TRUE(rows_of(connection).empty());
    Transaction inserts{ovsdb::Insert{.table = NewPorts::kSwitches, .row = {}, .uuid = {}, .uuid_name = ""}};
    for (std::uint8_t number = 0; number < kPorts; ++number)
      inserts.insert(inserts.end(), {port(number), in_switch("insert", number)});
    commit(inserts);
  }

  static ovsdb::Table rows_of(Connection& from) {
    const RowsLook look{
        .database = Database::northbound, .table = NewPorts::kTable, .columns = {"name", "tag", "up"}};
    const RowsLook switches{
        .database = Database::northbound, .table = NewPorts::kSwitches, .columns = {"ports"}};
    return from.read(kCluster, {look, switches}, kTimeout).value().seen<RowsSeen>(kCluster, look)->rows();
  }
  void commit(const Transaction& transaction) {
    ASSERT_TRUE(connection.client().transact(kDatabase, transaction, kTimeout));
    connection.committed(transaction);
  }
  void commit_as_another_client(const Transaction& transaction) const {
    ASSERT_TRUE(server->connect()->transact(kDatabase, transaction, kTimeout));
  }
  bool sees_the_live_rows() {
    Connection fresh(server->connect());
    return rows_of(connection) == rows_of(fresh);
  }

  std::unique_ptr<ovsdb::OvsdbServer> server = ovsdb::OvsdbServer::standalone(kSchema);
  Connection connection{server->connect()};
};

TEST_F(AfterManyNewPorts, ReadsOnlyWhichExistAndWhatDaemonsWrote) {
  commit_as_another_client({update(1, {{"up", true}}), update(3, {{"tag", 7}}), in_switch("delete", 0),
                            in_switch("delete", 2), in_switch("delete", kPorts - 1)});
  const std::uint64_t before = connection.client().counters().bytes_read;
  EXPECT_TRUE(sees_the_live_rows());
  EXPECT_LT(connection.client().counters().bytes_read - before, kPorts * kNameLength / 10);
}

TEST_F(AfterManyNewPorts, DoesNotReadAPortThatIsOnlyDown) {
  commit_as_another_client({update(1, {{"up", false}}), update(2, {{"up", true}})});
  const ovsdb::Table rows = rows_of(connection);
  EXPECT_EQ(rows.at(uuid_of(1)), port(1).row);
  EXPECT_EQ(ovsdb::column(rows.at(uuid_of(2)), "up").as_bool(), true);
}

TEST_F(AfterManyNewPorts, SeesAPortInTwoSwitches) {
  commit_as_another_client({ovsdb::Insert{
      .table = NewPorts::kSwitches, .row = {{"ports", uuid_of(1)}}, .uuid = {}, .uuid_name = ""}});
  EXPECT_TRUE(sees_the_live_rows());
}

TEST_F(AfterManyNewPorts, SeesAPortOfAnotherClient) {
  commit_as_another_client({port(kPorts), in_switch("insert", kPorts)});
  EXPECT_TRUE(sees_the_live_rows());
}

TEST_F(AfterManyNewPorts, SeesItsOwnLaterUpdate) {
  commit({update(1, {{"name", "renamed"}})});
  EXPECT_TRUE(sees_the_live_rows());
}

TEST_F(AfterManyNewPorts, SeesItsOwnUpdateOfAllRows) {
  commit({ovsdb::Update{.table = NewPorts::kTable, .where = {}, .row = {{"name", "renamed"}}}});
  EXPECT_TRUE(sees_the_live_rows());
}

TEST_F(AfterManyNewPorts, TheSecondReadSeesEveryEditOfAnotherClient) {
  commit_as_another_client({update(1, {{"name", "renamed"}})});
  EXPECT_EQ(rows_of(connection).size(), kPorts);
  EXPECT_TRUE(sees_the_live_rows());
}

TEST(RowsSeenChange, LeavesACopyAsItWas) {
  RowsSeen seen({{uuid_of(1), {{"name", "a"}}}, {uuid_of(2), {{"name", "b"}}}});
  const RowsSeen copy = seen;
  seen.change({{uuid_of(1), std::nullopt}});
  seen.change({{uuid_of(3), ovsdb::Row{{"name", "c"}}}});
  EXPECT_EQ(seen.names(), (RowsSeen::Names{{"b", uuid_of(2)}, {"c", uuid_of(3)}}));
  EXPECT_EQ(copy.names(), (RowsSeen::Names{{"a", uuid_of(1)}, {"b", uuid_of(2)}}));
}

}  // namespace
}  // namespace kiln::transport::connection_test
