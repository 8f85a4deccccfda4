#include "ovsdb/operation.h"

#include <gtest/gtest.h>

namespace kiln::ovsdb::operation_test {
namespace {

const Where kRow = by_uuid(Uuid{});

std::string missed(const Operation& operation, std::size_t count) {
  return missed_row({Comment{"first"}, operation}, {{}, {.count = count, .uuid = {}, .rows = {}}});
}

TEST(Operation, a_write_whose_row_is_gone_is_named) {
  EXPECT_EQ(missed(Update{"Port", kRow, {{"name", Value("p")}}}, 0), "operation 1 (Port)");
  EXPECT_EQ(missed(Mutate{"Bridge", kRow, {{"ports", "insert", Value(Uuid{})}}}, 0), "operation 1 (Bridge)");
  EXPECT_EQ(missed(Mutate{"Bridge", kRow, {{"n", "+=", Value(std::int64_t{1})}}}, 0), "operation 1 (Bridge)");
}

TEST(Operation, a_write_that_met_its_row_is_not) {
  EXPECT_EQ(missed(Update{"Port", kRow, {}}, 1), "");
  EXPECT_EQ(missed(Mutate{"Bridge", kRow, {{"ports", "insert", Value(Uuid{})}}}, 1), "");
}

TEST(Operation, one_of_several_alternatives_must_find_its_row) {
  const auto when = [](const char* key, const char* value) {
    return Mutate{"Open_vSwitch",
                  {{"external_ids", "includes", Value::string_map({{key, value}})}},
                  {{"external_ids", "insert", Value::string_map({{"new", "1"}})}}};
  };
  const OperationResult hit{.count = 1, .uuid = {}, .rows = {}};
  EXPECT_EQ(missed_row({when("a", "1"), when("a", "2")}, {{}, hit}), "");
  EXPECT_EQ(missed_row({when("a", "1"), when("a", "2")}, {hit, {}}), "");
  EXPECT_EQ(missed_row({when("a", "1"), when("a", "2")}, {{}, {}}), "operation 0 (Open_vSwitch)");
  EXPECT_EQ(missed_row({when("a", "1"), when("b", "1")}, {hit, {}}), "operation 1 (Open_vSwitch)");
}

TEST(Operation, what_only_takes_away_needs_no_row) {
  EXPECT_EQ(missed(Delete{"Port", kRow}, 0), "");
  EXPECT_EQ(missed(Mutate{"Bridge", kRow, {{"ports", "delete", Value(Uuid{})}}}, 0), "");
  EXPECT_EQ(missed(Insert{.table = "Port", .row = {}, .uuid = {}, .uuid_name = {}}, 0), "");
}

const Row kFound{{"name", Value("p")},
                 {"ids", Value::string_map({{"ours", "1"}, {"theirs", "2"}})},
                 {"ports", Value::set({Atom("a"), Atom("b")})}};

/// Whether it is in place where its question finds `rows`.
bool in_place(const Operation& operation, const std::vector<Row>& rows) {
  EXPECT_EQ(questions({operation}).size(), 1U);
  return is_in_place({Wait{"T", {}, {}, true, {}}, operation, Comment{""}},
                     {{.count = 0, .uuid = {}, .rows = rows}});
}

TEST(InPlace, asks_for_the_rows_and_columns_that_are_written) {
  const Insert insert{"Port", {{"name", Value("p")}}, Uuid{}, ""};
  const Insert only{"Global", {}, {}, ""};
  const Mutate mutate{"Port", kRow, {{"ids", "delete", Value("k")}, {"ids", "insert", Value("k")}}};
  EXPECT_EQ(
      questions({Wait{"T", {}, {}, true, {}}, insert, only, Update{"Port", kRow, {{"tag", Value(1)}}}, mutate,
                 Delete{"Port", kRow}, Comment{"x"}}),
      (Transaction{Select{"Port", kRow, {"name"}}, Select{"Global", {}, {}}, Select{"Port", kRow, {"tag"}},
                   Select{"Port", kRow, {"ids"}}, Select{"Port", kRow, {"_uuid"}}}));
}

TEST(InPlace, an_inserted_row_holds_what_was_written_and_may_hold_more) {
  const auto insert = [](Row row) { return Insert{"Port", std::move(row), Uuid{}, ""}; };
  EXPECT_TRUE(
      in_place(insert({{"name", Value("p")}, {"ids", Value::string_map({{"ours", "1"}})}}), {kFound}));
  EXPECT_TRUE(in_place(insert({{"ports", Value("a")}}), {kFound}));
  EXPECT_FALSE(in_place(insert({{"name", Value("q")}}), {kFound}));
  EXPECT_FALSE(in_place(insert({{"ids", Value::string_map({{"ours", "3"}})}}), {kFound}));
  EXPECT_FALSE(in_place(insert({}), {}));
}

TEST(InPlace, an_updated_row_holds_exactly_that) {
  EXPECT_TRUE(in_place(Update{"Port", kRow, {{"name", Value("p")}}}, {kFound}));
  EXPECT_FALSE(in_place(Update{"Port", kRow, {{"ids", Value::string_map({{"ours", "1"}})}}}, {kFound}));
  EXPECT_FALSE(in_place(Update{"Port", kRow, {{"name", Value("p")}}}, {}));
}

TEST(InPlace, a_mutation_would_change_nothing) {
  const auto mutate = [](std::vector<Mutation> mutations) {
    return Mutate{"Port", kRow, std::move(mutations)};
  };
  const Value one = Value::string_map({{"ours", "1"}});
  EXPECT_TRUE(in_place(mutate({{"ports", "insert", Value("a")}}), {kFound}));
  EXPECT_FALSE(in_place(mutate({{"ports", "insert", Value("c")}}), {kFound}));
  EXPECT_FALSE(in_place(mutate({{"ports", "insert", Value("a")}}), {}));
  EXPECT_TRUE(in_place(mutate({{"ports", "delete", Value("c")}}), {kFound}));
  EXPECT_TRUE(in_place(mutate({{"ports", "delete", Value("a")}}), {}));
  EXPECT_FALSE(in_place(mutate({{"ports", "delete", Value("a")}}), {kFound}));
  EXPECT_TRUE(in_place(mutate({{"ids", "delete", Value("ours")}, {"ids", "insert", one}}), {kFound}));
  EXPECT_FALSE(in_place(mutate({{"ids", "delete", Value("ours")}}), {kFound}));
  EXPECT_FALSE(in_place(mutate({{"ids", "delete", one}}), {kFound}));
  EXPECT_FALSE(in_place(mutate({{"n", "+=", Value(1)}}), {kFound}));
}

TEST(InPlace, a_deleted_row_is_gone) {
  EXPECT_TRUE(in_place(Delete{"Port", kRow}, {}));
  EXPECT_FALSE(in_place(Delete{"Port", kRow}, {kFound}));
}

TEST(InPlace, one_row_of_two_is_not_enough) {
  const Insert insert{"Port", {{"name", Value("p")}}, Uuid{}, ""};
  const OperationResult there{.count = 0, .uuid = {}, .rows = {kFound}};
  EXPECT_TRUE(is_in_place({insert, insert}, {there, there}));
  EXPECT_FALSE(is_in_place({insert, insert}, {there, {}}));
  EXPECT_FALSE(is_in_place({insert, insert}, {there}));
}

}  // namespace
}  // namespace kiln::ovsdb::operation_test
