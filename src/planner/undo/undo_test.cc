#include "planner/undo/undo.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "planner/undo/record.h"

namespace kiln::planner {
namespace {

using ovsdb::Tables;
using ovsdb::Value;

Uuid numbered(std::uint8_t number) {
  Uuid uuid;
  uuid.bytes.back() = number;
  return uuid;
}

void add_port(Tables& tables, std::uint8_t on, std::uint8_t number) {
  tables["Logical_Switch_Port"][numbered(number)] = {{"name", "p" + std::to_string(number)}};
  tables["Logical_Switch"][numbered(on)]["ports"].toggle(numbered(number));
}

/// Switch 1 with the ports 11 and 12.
Tables one_switch() {
  Tables tables;
  tables["Logical_Switch"][numbered(1)] = {{"name", "web"},
                                           {"other_config", Value::string_map({{"a", "1"}})}};
  add_port(tables, 1, 11);
  add_port(tables, 1, 12);
  tables["Logical_Switch_Port"][numbered(12)]["dynamic_addresses"] = "0a:00:00:00:00:01 10.0.0.2";
  return tables;
}

/// Deletes port 12, adds port 13 and switch 2, and edits port 11 and the switch.
Tables changed_switch() {
  Tables tables = one_switch();
  tables["Logical_Switch_Port"].erase(numbered(12));
  tables["Logical_Switch"][numbered(1)]["ports"].toggle(numbered(12));
  add_port(tables, 1, 13);
  tables["Logical_Switch_Port"][numbered(11)]["name"] = "renamed";
  tables["Logical_Switch"][numbered(1)]["other_config"] = Value::string_map({{"a", "2"}});
  tables["Logical_Switch"][numbered(2)] = {{"name", "new"}};
  return tables;
}

Tables after_reversal(const Reversal& reversal, const Tables& now) {
  Plan plan;
  plan.steps.emplace_back().actions.emplace_back(Transact{Database::northbound, reversal.transaction});
  return tables_after(now, plan);
}

TEST(Undo, the_rows_come_back_with_their_uuids_and_addresses) {
  const Reversal reversal = reverse_edits({edits_between(one_switch(), changed_switch())}, changed_switch());
  EXPECT_TRUE(after_reversal(reversal, changed_switch()) == one_switch());
  EXPECT_EQ(reversal.rows, 5U);
  EXPECT_TRUE(reversal.kept.empty());
}

TEST(Undo, edits_that_were_never_made_are_skipped) {
  EXPECT_TRUE(
      reverse_edits({edits_between(one_switch(), changed_switch())}, one_switch()).transaction.empty());
}

TEST(Undo, several_runs_are_reverted_from_the_last_to_the_first) {
  Tables last = changed_switch();
  last["Logical_Switch_Port"][numbered(11)]["name"] = "renamed again";
  add_port(last, 2, 21);
  const std::vector runs{edits_between(one_switch(), changed_switch()),
                         edits_between(changed_switch(), last)};
  EXPECT_TRUE(after_reversal(reverse_edits(runs, last), last) == one_switch());
}

TEST(Undo, the_changes_of_other_writers_stay) {
  Tables now = changed_switch();
  add_port(now, 1, 14);
  add_port(now, 2, 21);
  now["Logical_Switch"][numbered(1)]["other_config"] = Value::string_map({{"a", "2"}, {"theirs", "1"}});
  now["Logical_Switch_Port"][numbered(11)]["name"] = "theirs";

  Tables expected = one_switch();
  add_port(expected, 1, 14);
  expected["Logical_Switch"][numbered(2)] = {{"name", "new"}};
  add_port(expected, 2, 21);
  expected["Logical_Switch"][numbered(1)]["other_config"] = Value::string_map({{"a", "1"}, {"theirs", "1"}});
  expected["Logical_Switch_Port"][numbered(11)]["name"] = "theirs";

  const Reversal reversal = reverse_edits({edits_between(one_switch(), changed_switch())}, now);
  EXPECT_TRUE(after_reversal(reversal, now) == expected);
  EXPECT_EQ(reversal.kept,
            (std::vector<std::string>{"Logical_Switch new stays, because another writer uses it",
                                      "Logical_Switch_Port theirs keeps another writer's value in name"}));
}

TEST(Undo, a_new_set_stays_if_another_writer_adds_to_it_or_names_it) {
  Tables before = one_switch();
  before["Address_Set"];
  before["ACL"];
  Tables after = before;
  for (std::uint8_t number = 31; number <= 33; ++number)
    after["Address_Set"][numbered(number)] = {{"name", 's' + std::to_string(number)},
                                              {"addresses", "10.0.0.1"}};
  Tables now = after;
  now["Address_Set"][numbered(31)]["addresses"].toggle("10.0.0.2");
  now["ACL"][numbered(41)] = {{"match", "ip4.src == $s32 || ip4.src == $s333"}};
  now["Logical_Switch"][numbered(1)]["acls"] = numbered(41);

  Tables expected = now;
  expected["Address_Set"][numbered(31)]["addresses"] = "10.0.0.2";
  expected["Address_Set"].erase(numbered(33));
  const Reversal reversal = reverse_edits({edits_between(before, after)}, now);
  EXPECT_TRUE(after_reversal(reversal, now) == expected);
  EXPECT_EQ(reversal.kept.size(), 2U);
}

TEST(Undo, a_name_that_another_writer_has_taken_keeps_only_that_row_deleted) {
  Tables now = changed_switch();
  Tables expected = one_switch();
  expected["Logical_Switch_Port"].erase(numbered(12));
  expected["Logical_Switch"][numbered(1)]["ports"].toggle(numbered(12));
  for (Tables* tables : {&now, &expected}) {
    add_port(*tables, 1, 14);
    (*tables)["Logical_Switch_Port"][numbered(14)]["name"] = "p12";
  }
  const Reversal reversal = reverse_edits({edits_between(one_switch(), changed_switch())}, now);
  EXPECT_TRUE(after_reversal(reversal, now) == expected);
  EXPECT_EQ(reversal.kept.size(), 1U);
}

TEST(UndoRecord, it_reads_what_it_wrote_and_refuses_the_rest) {
  const UndoRecord record{
      "2026-01-02T03:04:05Z", 2, {"0123456789ab"}, {edits_between(one_switch(), changed_switch())}};
  const std::string text = record.text();
  EXPECT_TRUE(UndoRecord::read(text).value_or(UndoRecord{}) == record);
  for (const std::string& bad :
       {std::string(), text.substr(0, text.size() / 2), std::string(R"({"format":2})"),
        std::string(R"({"format":1,"at":"","defaults":1,"passed":[],"runs":[[1]]})")})
    EXPECT_FALSE(UndoRecord::read(bad)) << bad;
}

}  // namespace
}  // namespace kiln::planner
