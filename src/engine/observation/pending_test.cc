#include "engine/observation/pending.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "engine/fakes_for_test.h"

namespace kiln::engine {
namespace {

using Texts = std::vector<std::string>;

class PendingTest : public testing::Test {
 protected:
  PendingTest() {
    for (const Probe& probe : plan_probes(desired_)) facts_.set(probe, Absent{});
    for (const char* host : {"n1", "n2"}) facts_.set({host, HostLook{}}, Seen{HostSeen{}});
  }
  Pending pending() { return engine::pending(desired_, facts_, random_); }

  RunInput desired_ = centrals(2);
  Facts facts_;
  SystemRandom random_;
};

TEST_F(PendingTest, what_was_never_made_is_a_change) {
  const Pending found = pending();
  EXPECT_EQ(std::ranges::count(found.changes, "create database/n1/nb"), 1);
  EXPECT_FALSE(found.none());
}

TEST_F(PendingTest, a_host_that_does_not_answer_has_no_changes_and_is_unknown) {
  const Facts before = facts_;
  for (const auto& [probe, fact] : before.all())
    if (probe.host == "n2") facts_.set(probe, Unknown{"n2 is off"});
  const Pending found = pending();
  EXPECT_EQ(found.unseen, std::vector<HostName>{"n2"});
  EXPECT_FALSE(found.none());
  for (const std::string& text : found.unknown) EXPECT_EQ(text.find("n2 is off"), std::string::npos) << text;
  for (const std::string& change : found.changes) EXPECT_EQ(change.find("/n2"), std::string::npos) << change;
}

TEST_F(PendingTest, where_nobody_answers_all_are_unseen) {
  const Facts before = facts_;
  for (const auto& [probe, fact] : before.all()) facts_.set(probe, Unknown{"all is off"});
  const Pending found = pending();
  EXPECT_EQ(found.unseen, (std::vector<HostName>{"n1", "n2"}));
  EXPECT_FALSE(found.none());
}

TEST(Pending, is_told_in_short) {
  EXPECT_EQ(changes_in_short({}), "");
  EXPECT_EQ(changes_in_short({.changes = {"update a/b"}, .unknown = {}, .errors = {}}),
            "1 change: update a/b");
  EXPECT_EQ(changes_in_short({.changes = {"a", "b", "c", "d"}, .unknown = {}, .errors = {}}),
            "4 changes: a, b, c, …");
  EXPECT_EQ(unknown_in_short({}), "");
  EXPECT_EQ(unknown_in_short({.changes = {}, .unknown = {"a: why", "b: why"}, .errors = {}}),
            "a: why; and 1 more");
}

}  // namespace
}  // namespace kiln::engine
