#include <gtest/gtest.h>

#include "ovsdb/ovsdb_server_for_test.h"
#include "rows/edit.h"
#include "rows/store.h"

// Edits against a real ovsdb-server, with a store that a replica keeps current.

namespace kiln::rows::rows_test {
namespace {

using ovsdb::Value;
using Verb = Edit::Verb;

constexpr Duration kPatience{30000};
constexpr const char* kSchema = R"({"name": "Shelves", "version": "1.0.0", "tables": {
  "Shelf": {"isRoot": true, "columns": {
    "name": {"type": "string"},
    "books": {"type": {"key": {"type": "uuid", "refTable": "Book"}, "min": 0, "max": "unlimited"}},
    "external_ids": {"type": {"key": "string", "value": "string", "min": 0, "max": "unlimited"}}}},
  "Book": {"columns": {
    "name": {"type": "string"},
    "pages": {"type": "integer"},
    "reader": {"type": "string"},
    "external_ids": {"type": {"key": "string", "value": "string", "min": 0, "max": "unlimited"}}},
    "indexes": [["name"]]}}})";

const RowKind& shelf() {
  static const RowKind kKind{.name = "shelf", .called = "shelf", .table = "Shelf", .block = {}};
  return kKind;
}

const RowKind& book() {
  static const RowKind kKind{.name = "book",
                             .called = "book",
                             .table = "Book",
                             .block = {},
                             .parent = shelf,
                             .held_in = "books",
                             .unique_names = true};
  return kKind;
}

Uuid id(int number) {
  return *Uuid::parse("00000000-0000-4000-8000-" + std::to_string(100000000000 + number));
}

Edit creation(const Owner& owner, const RowKind& kind, int number, const std::string& name,
              std::optional<Uuid> parent = {}) {
  const Value ids = Value::string_map({{kOwnerKey, owner.mark({kind.name, name})}});
  return {Verb::create, &kind, id(number), {{"name", name}, {"external_ids", ids}}, parent};
}

class Edits : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(replica.update(kPatience));
    commit({creation(mine, book(), 11, "b1", id(1)), creation(mine, shelf(), 1, "s1"),
            creation(mine, shelf(), 2, "s2")});
    commit({creation(theirs, shelf(), 3, "s3"), creation(theirs, book(), 13, "b3", id(3))}, &theirs);
  }

  Result<> send(const ovsdb::Transaction& transaction) {
    KILN_TRY(client->transact("Shelves", transaction, kPatience));
    KILN_TRY(replica.update(kPatience));
    return {};
  }
  void commit(const std::vector<Edit>& edits, const Owner* owner = nullptr) {
    const auto made = transaction_for(edits, store, owner ? *owner : mine);
    ASSERT_TRUE(made) << made.error().text();
    const Result<> sent = send(*made);
    ASSERT_TRUE(sent) << sent.error().text();
  }
  std::string refusal(const std::vector<Edit>& edits) const {
    const auto transaction = transaction_for(edits, store, mine);
    return transaction ? "" : transaction.error().text();
  }
  /// Builds the transaction, lets another writer go first, and sends it.
  Result<> after(const ovsdb::Transaction& other, const std::vector<Edit>& edits) {
    const auto transaction = transaction_for(edits, store, mine);
    EXPECT_TRUE(transaction);
    EXPECT_TRUE(send(other));
    return send(transaction.value_or(ovsdb::Transaction{}));
  }

  const Owner mine{"mine"};
  const Owner theirs{"mine-too"};
  std::unique_ptr<ovsdb::OvsdbServer> server = ovsdb::OvsdbServer::standalone(kSchema);
  std::unique_ptr<ovsdb::Client> client = server->connect();
  ovsdb::LeaderFinder finder{{{ovsdb::Remote::Method::unix_socket, server->socket(), 0}}, {}, "Shelves"};
  RowStore store{{&shelf(), &book()}};
  ovsdb::Replica replica{finder, "Shelves", {{"Shelf", {}}, {"Book", {}}}, store};
};

TEST_F(Edits, the_indexes_follow_a_rename_a_move_and_a_removal) {
  EXPECT_EQ(store.owned_by(shelf(), mine), (std::vector{id(1), id(2)}));
  EXPECT_EQ(store.marked(book(), "mine:book/b1"), std::vector{id(11)});
  commit({{Verb::update, &book(), id(11), {{"name", "b2"}}, id(2)}});
  EXPECT_TRUE(store.named(book(), "b1").empty());
  EXPECT_EQ(store.named(book(), "b2"), std::vector{id(11)});
  EXPECT_EQ(store.parents_of(book(), id(11)), std::vector{id(2)});
  commit({{Verb::remove, &shelf(), id(2)}, {Verb::remove, &book(), id(11)}});
  EXPECT_TRUE(store.owned_by(book(), mine).empty());
  EXPECT_TRUE(store.parents_of(book(), id(11)).empty());
  EXPECT_EQ(store.owned_by(shelf(), mine), std::vector{id(1)});
}

TEST_F(Edits, rows_of_another_owner_are_refused) {
  EXPECT_EQ(refusal({{Verb::remove, &book(), id(13)}}), "book b3 belongs to another manager");
  EXPECT_EQ(refusal({{Verb::update, &shelf(), id(3), {{"name", "x"}}}}),
            "shelf s3 belongs to another manager");
  EXPECT_EQ(refusal({creation(mine, book(), 12, "b2", id(3))}), "shelf s3 belongs to another manager");
  EXPECT_EQ(refusal({creation(theirs, shelf(), 4, "s4")}), "shelf s4 lacks the ownership mark");
  EXPECT_EQ(refusal({creation(mine, shelf(), 4, "s3")}), "another shelf already has the name s3");
}

TEST_F(Edits, a_parent_is_removed_only_with_its_children) {
  EXPECT_TRUE(
      refusal({{Verb::remove, &shelf(), id(1)}}).contains("would also delete the row " + id(11).text()));
  commit({{Verb::remove, &shelf(), id(1)}, {Verb::update, &book(), id(11), {}, id(2)}});
  EXPECT_EQ(store.parents_of(book(), id(11)), std::vector{id(2)});
}

TEST_F(Edits, a_name_can_be_reused_in_one_transaction) {
  commit({creation(mine, shelf(), 4, "s2"), {Verb::remove, &shelf(), id(2)}});
  EXPECT_EQ(store.named(shelf(), "s2"), std::vector{id(4)});
}

TEST_F(Edits, the_guards_reject_a_concurrent_change_of_the_old_values) {
  const auto is_rejected = [](const Result<>& sent) {
    return !sent && sent.error().code() == ErrorCode::precondition;
  };
  EXPECT_TRUE(is_rejected(after({ovsdb::Update{"Book", ovsdb::by_uuid(id(11)), {{"pages", 5}}}},
                                {{Verb::update, &book(), id(11), {{"pages", 7}}}})));
  EXPECT_TRUE(is_rejected(
      after({ovsdb::Insert{"Shelf", {{"name", "s4"}}, {}, ""}}, {creation(mine, shelf(), 4, "s4")})));
  EXPECT_TRUE(
      is_rejected(after({ovsdb::Mutate{"Shelf", ovsdb::by_uuid(id(2)), {{"books", "insert", id(13)}}}},
                        {{Verb::remove, &shelf(), id(2)}})));
  EXPECT_TRUE(
      is_rejected(after({ovsdb::Update{"Book", ovsdb::by_uuid(id(11)), {{"external_ids", ovsdb::Map{}}}}},
                        {{Verb::remove, &book(), id(11)}})));
}

TEST_F(Edits, the_guards_accept_other_concurrent_changes) {
  EXPECT_TRUE(after({ovsdb::Update{"Book", ovsdb::by_uuid(id(11)), {{"reader", "someone"}}}},
                    {{Verb::update, &book(), id(11), {{"pages", 7}}}}));
  EXPECT_TRUE(after({ovsdb::Mutate{"Shelf", ovsdb::by_uuid(id(1)), {{"books", "insert", id(13)}}}},
                    {creation(mine, book(), 12, "b2", id(1))}));
  EXPECT_EQ(column(*store.find("Shelf", id(1)), "books").as_uuids().size(), 3U);
}

TEST_F(Edits, the_transaction_does_not_grow_with_the_parent) {
  const std::vector<Edit> one{creation(mine, book(), 12, "b2", id(1))};
  const auto before = transaction_for(one, store, mine);
  std::vector<Edit> many;
  for (int number = 100; number < 1100; ++number)
    many.push_back(creation(mine, book(), number, std::to_string(number), id(1)));
  commit(many);
  EXPECT_EQ(transaction_for(one, store, mine), before);
}

}  // namespace
}  // namespace kiln::rows::rows_test
