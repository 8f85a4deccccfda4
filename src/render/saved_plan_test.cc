#include "planfile/saved_plan.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "base/every_for_test.h"
#include "model/changed_for_test.h"
#include "render/samples_for_test.h"
#include "render/schema_for_test.h"

namespace kiln::render {
namespace {

using nlohmann::json;
using planfile::looks_like_saved_plan;
using planfile::read_saved_plan;
using planfile::saved_plan_text;
using planfile::SavedPlan;

SavedPlan saved(Plan plan) {
  return {std::move(plan),
          {3, {"n3"}},
          "site/kiln.toml",
          {{"site/kiln.toml", "[cluster]\nname = \"edge\"\n"}, {"site/n1.toml", "# \xc3\xa9\n"}},
          "2026-11-21T08:00:00Z"};
}

/// One step with every kind of action, of condition and of operation on rows.
Plan everything() {
  Plan plan = samples::one_host();
  const Uuid uuid = *Uuid::parse("6a07b5c0-1234-8abc-9def-0123456789ab");
  const ovsdb::Transaction transaction{
      ovsdb::Insert{"T", {{"name", "x"}, {"on", true}, {"n", 7}}, uuid, ""},
      ovsdb::Insert{"T", {}, std::nullopt, "named"},
      ovsdb::Update{
          "T", ovsdb::by_uuid(uuid), {{"set", ovsdb::Value::strings(std::vector<std::string>{"a", "b"})}}},
      ovsdb::Mutate{"T", {}, {{"m", "insert", ovsdb::Value::string_map({{"k", "v"}})}}},
      ovsdb::Delete{"T", ovsdb::by_uuid(uuid)},
      ovsdb::Wait{"T", {}, {"c"}, false, {{{"c", ovsdb::Value(uuid)}}}},
      ovsdb::Comment{"why"}};
  Step& step = plan.steps.front();
  step.actions = one_of_each<Action>();
  step.actions.push_back(WriteFile{"/f", "two\nlines\n", 0600});
  step.actions.push_back(Transact{Database::open_vswitch, transaction});
  for (const Condition& condition : one_of_each<Condition>())
    step.gates.push_back({"n1", condition, Duration{1}});
  step.guards = {step.gates.front()};
  return plan;
}

std::string refusal(const std::string& text) {
  const auto read = read_saved_plan(text);
  return read ? "it was read" : read.error().text();
}

TEST(SavedPlan, is_read_as_it_was_written) {
  for (const Plan& plan :
       {samples::bring_up(), samples::drift(), samples::one_host(), samples::nothing(), everything()}) {
    const SavedPlan written = saved(plan);
    const auto read = read_saved_plan(saved_plan_text(written));
    ASSERT_TRUE(read) << read.error().text();
    EXPECT_EQ(*read, written);
    EXPECT_EQ(schema_problems("schemas/plan.schema.json", json::parse(saved_plan_text(written))), "");
  }
}

TEST(SavedPlan, is_told_from_toml) {
  EXPECT_TRUE(looks_like_saved_plan(saved_plan_text(saved(samples::nothing()))));
  EXPECT_TRUE(looks_like_saved_plan("\n {"));
  EXPECT_FALSE(looks_like_saved_plan("[cluster]\n"));
  EXPECT_FALSE(looks_like_saved_plan(""));
}

TEST(SavedPlan, that_was_cut_anywhere_is_refused) {
  const std::string text = saved_plan_text(saved(everything()));
  for (std::size_t length = 0; length + 2 < text.size(); length += kEvery)
    ASSERT_EQ(refusal(text.substr(0, length)), "not a saved plan: invalid or truncated JSON") << length;
}

/// Every place of the document.
void places_of(const json& value, const json::json_pointer& at, std::vector<json::json_pointer>& places) {
  if (value.is_object())
    for (const auto& [key, inner] : value.items()) places_of(inner, at / key, places);
  if (value.is_array())
    for (std::size_t i = 0; i < value.size(); ++i) places_of(value[i], at / i, places);
  places.push_back(at);
}

TEST(SavedPlan, with_a_value_of_another_type_is_read_or_refused_with_its_place) {
  const json whole = json::parse(saved_plan_text(saved(everything())));
  std::vector<json::json_pointer> places;
  places_of(whole, json::json_pointer(), places);
  std::size_t refused = 0;
  std::size_t tried = 0;
  for (std::size_t i = 0; i < places.size(); i += kEvery, ++tried)
    for (const json& other : {json(nullptr), json(-1), json("x"), json::array({1}), json::object()}) {
      json edited = whole;
      edited[places[i]] = other;
      const auto read = read_saved_plan(edited.dump());
      if (read) continue;
      ++refused;
      EXPECT_EQ(read.error().code(), ErrorCode::malformed);
    }
  EXPECT_GT(refused, tried);
}

TEST(SavedPlan, without_a_key_says_which) {
  json whole = json::parse(saved_plan_text(saved(samples::one_host())));
  whole["steps"][0].erase("host");
  EXPECT_EQ(refusal(whole.dump()), "not a saved plan: /steps/0/host is missing");
}

TEST(SavedPlan, with_an_action_that_is_not_known_says_where) {
  json whole = json::parse(saved_plan_text(saved(everything())));
  whole["steps"][0]["actions"][2]["verb"] = "explode";
  EXPECT_EQ(refusal(whole.dump()),
            "not a saved plan: /steps/0/actions/2/verb: `explode` is not a known value");
}

TEST(SavedPlan, whose_steps_are_out_of_order_is_refused) {
  json whole = json::parse(saved_plan_text(saved(samples::bring_up())));
  std::swap(whole["steps"].front(), whole["steps"].back());
  EXPECT_NE(refusal(whole.dump()).find("which is not an earlier step"), std::string::npos);
  whole = json::parse(saved_plan_text(saved(samples::one_host())));
  whole["steps"].push_back(whole["steps"][0]);
  EXPECT_NE(refusal(whole.dump()).find("duplicate step"), std::string::npos);
}

TEST(SavedPlan, whose_names_hold_control_characters_is_refused) {
  const json whole = json::parse(saved_plan_text(saved(samples::drift())));
  for (const char* place :
       {"/cluster", "/plan_id", "/revision", "/hosts/silent/0", "/changes/0/host", "/changes/0/span/file",
        "/steps/0/host", "/steps/0/gates/0/host", "/saved/file", "/saved/made_at"})
    for (const char* forged : {"\x1b[2J", "a\nno changes", "\xc2\x9b 2J"}) {
      json edited = whole;
      edited[json::json_pointer(place)] = forged;
      EXPECT_EQ(refusal(edited.dump()), std::string("not a saved plan: ") + place +
                                            ": expected one line without control characters, found " +
                                            json(forged).dump());
    }
}

TEST(SavedPlan, whose_numbers_do_not_fit_is_refused) {
  const json whole = json::parse(saved_plan_text(saved(samples::drift())));
  const auto with = [&](const char* place, const json& value) {
    json edited = whole;
    edited[json::json_pointer(place)] = value;
    return refusal(edited.dump());
  };
  EXPECT_EQ(with("/changes/0/attributes/0/from", 9223372036854775808U),
            "not a saved plan: /changes/0/attributes/0/from: expected a 64-bit integer, found "
            "9223372036854775808");
  EXPECT_EQ(with("/changes/0/span/line", 0),
            "not a saved plan: /changes/0/span/line: expected a line number of at least 1, found 0");
}

TEST(SavedPlan, that_is_nested_deeply_is_refused) {
  const std::string deep = std::string(100'000, '[') + std::string(100'000, ']');
  EXPECT_EQ(refusal("{\"steps\": " + deep + '}'), "not a saved plan: nested too deeply");
}

TEST(SavedPlan, keeps_the_findings_that_have_no_step) {
  Plan plan = samples::one_host();
  plan.troubles = {{{"northd", "n1"}, "n1", "ovn-northd is paused", "resume it"}};
  plan.troubles.push_back(
      {{"acl", "g/x"}, kCluster, "no field", "correct it", Passing::soon, {"kiln.toml", 3, 1, 3, 9}});
  plan.losses = {{"ls1/vm1", "its binding", "it is renamed", "set `name`", Loss::Status::refused}};
  plan.impacts = {{"the plan deletes 1 bound port", {"ls1-vm1 on n1"}}};
  EXPECT_EQ(schema_problems("schemas/plan.schema.json", json::parse(saved_plan_text(saved(plan)))), "");
  plan.beside = {{"ACL", "of ls1: drop", true}};
  plan.release_notes = {{"OVN 25.09", "changed", "a default differs", "NEWS", {"router r1"}}};
  const auto read = read_saved_plan(saved_plan_text(saved(plan)));
  ASSERT_TRUE(read) << read.error().text();
  EXPECT_EQ(read->plan, plan);
}

TEST(SavedPlan, keeps_the_origin_of_each_change_and_step) {
  Plan plan = samples::drift();
  plan.since = "9c0ffee";
  plan.origins = {{"chassis/n2:update", Origin::drift}};
  plan.change_origins = {{{"chassis", "n2"}, Origin::drift}, {{"workload", "vm1"}, Origin::both}};
  const std::string text = saved_plan_text(saved(plan));
  EXPECT_EQ(schema_problems("schemas/plan.schema.json", json::parse(text)), "");
  const auto read = read_saved_plan(text);
  ASSERT_TRUE(read) << read.error().text();
  EXPECT_EQ(read->plan, plan);
}

/// Each action and condition that has gained a field since format 1.0, as that format has it.
TEST(SavedPlan, of_format_1_is_read_with_defaults_for_later_fields) {
  Plan plan = samples::drift();
  plan.steps.front().actions = {WriteTrust{"/ca.pem", "", false},
                                IssueCertificate{"/pki/n1", {}, "root", false},
                                KickMember{Database::northbound, "5d1a", ""}};
  plan.steps.front().gates = {{"n1", CertificateServed{"192.0.2.1", 6641, "n1", ""}, Duration{1}}};
  json old = json::parse(saved_plan_text(saved(plan)));
  old["format_version"] = "1.0";
  for (const char* place :
       {"/beside", "/digests", "/dirty", "/release_notes", "/troubles", "/changes/1/reason",
        "/changes/1/waits", "/changes/3/reason", "/changes/3/waits", "/steps/0/guards", "/steps/1/guards",
        "/steps/0/actions/0/also", "/steps/0/actions/0/without_chassis", "/steps/0/actions/1/due",
        "/steps/0/actions/2/address", "/steps/0/gates/0/file"}) {
    const json::json_pointer pointer(place);
    ASSERT_EQ(old.at(pointer.parent_pointer()).erase(pointer.back()), 1U) << place;
  }
  SavedPlan expected = saved(plan);
  expected.earlier_format = "1.0";
  const auto read = read_saved_plan(old.dump());
  ASSERT_TRUE(read) << read.error().text();
  EXPECT_EQ(*read, expected);
  old["format_version"] = "2.0";
  EXPECT_EQ(refusal(old.dump()), "not a saved plan: /changes/1/reason is missing");
}

TEST(SavedPlan, of_format_1_that_is_damaged_is_refused_with_its_place) {
  json whole = json::parse(saved_plan_text(saved(samples::drift())));
  whole["format_version"] = "1.0";
  for (const std::string place : {"/changes/1", "/changes/1/verb", "/steps/0", "/steps/0/actions",
                                  "/steps/0/actions/0", "/steps/0/actions/0/type", "/steps/0/gates/0"}) {
    json damaged = whole;
    damaged[json::json_pointer(place)] = 7;
    EXPECT_TRUE(refusal(damaged.dump()).starts_with("not a saved plan: " + place + ": expected")) << place;
  }
}

TEST(SavedPlan, of_a_later_major_version_is_refused_and_of_a_later_minor_read) {
  json whole = json::parse(saved_plan_text(saved(samples::one_host())));
  whole["format_version"] = "3.0";
  EXPECT_EQ(refusal(whole.dump()),
            "the plan has format 3.0, and this kiln reads up to 2.x: upgrade kiln, or plan again");
  whole["format_version"] = "2.9";
  whole["new_key"] = 1;
  EXPECT_EQ(refusal(whole.dump()), "it was read");
}

}  // namespace
}  // namespace kiln::render
