#include "model/silence.h"

#include <gtest/gtest.h>

#include "model/fact.h"
#include "model/plan.h"

namespace kiln::silence_test {
namespace {

TEST(Silence, is_of_a_host_of_which_nothing_is_known) {
  Facts facts;
  facts.set({"n1", FileLook{"/a"}}, Unknown{"no route leads there"});
  facts.set({"n1", HostLook{}}, Unknown{"no route leads there"});
  facts.set({"n2", FileLook{"/a"}}, Absent{});
  EXPECT_EQ(why_silent(facts, "n1"), "no route leads there");
  EXPECT_EQ(why_silent(facts, "n2"), "");
  EXPECT_EQ(why_silent(facts, "n3"), "") << "nobody asked it";
}

/// What is missing could pass for stopped, or for a host without the address.
TEST(Silence, is_of_a_host_that_is_half_known) {
  Facts facts;
  facts.set({"n1", FileLook{"/a"}}, Absent{});
  facts.set({"n1", RaftLook{Database::northbound}}, Unknown{"no answer in time"});
  facts.set({"n1", CardLook{}}, Unknown{"lspci is missing"});
  EXPECT_EQ(why_silent(facts, "n1"), "") << "a daemon that hangs is no silent host";
  facts.set({"n1", UnitLook{"ovn-northd.service"}}, Unknown{"exit code 1"});
  EXPECT_EQ(why_silent(facts, "n1"), "unit ovn-northd.service: exit code 1");
}

TEST(Silence, is_told_once_for_each_cause) {
  EXPECT_EQ(told_together({{"n1", "it is off"}, {"n2", "who knows"}, {"n3", "it is off"}}),
            (std::vector<std::string>{"n1 and n3 cannot be inspected: it is off",
                                      "n2 cannot be inspected: who knows"}));
}

TEST(Silence, is_what_a_change_there_rests_on_and_one_that_waits_for_it) {
  const std::map<HostName, std::string> silent = {{"n2", "it is off"}};
  const auto rests = [&](const HostName& host, Reason reason) {
    Change change;
    change.host = host;
    change.why = "n2 cannot be inspected: it is off";
    change.reason = reason;
    return rests_on(silent, change);
  };
  EXPECT_TRUE(rests("n2", Reason::not_possible));
  EXPECT_TRUE(rests("n1", Reason::silent_host));
  EXPECT_FALSE(rests("n1", Reason::not_kilns));
  EXPECT_FALSE(rests("n1", Reason::unknown)) << "the same words of another thing";
  Change row;
  row.id = {"node", "n2"};
  EXPECT_TRUE(rests_on(silent, row)) << "what the northbound remembers of it";
}

TEST(Silence, of_many_hosts_names_some) {
  EXPECT_EQ(hosts_in_short({}), "");
  EXPECT_EQ(hosts_in_short({"n1"}), "n1");
  EXPECT_EQ(hosts_in_short({"n1", "n2", "n3", "n4", "n5"}), "n1, n2, n3, n4 and n5");
  EXPECT_EQ(hosts_in_short({"n1", "n2", "n3", "n4", "n5", "n6"}), "n1, n2, n3, n4 and 2 more");
}

}  // namespace
}  // namespace kiln::silence_test
