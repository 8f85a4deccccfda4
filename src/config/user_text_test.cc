#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "config/load.h"
#include "config/load_for_test.h"

namespace kiln::config::user_text_test {
namespace {

using in_memory::findings;
using in_memory::kNode;
using in_memory::load_tables;
using Findings = std::vector<std::string>;

Loaded load_pause(const std::string& until, const std::string& why = "a test") {
  return load_tables(
      fmt::format("{}[pause.n1]\nwho = \"Jürgen\"\nwhy = \"{}\"\nuntil = {}\n", kNode, why, until));
}

std::string end_of_pause(const std::string& until) {
  const Loaded loaded = load_pause(until);
  return loaded.desired ? loaded.desired->pauses.at("n1").until : findings(loaded).at(0);
}

TEST(PauseUntil, is_a_toml_date_time_or_a_string_with_any_offset) {
  for (const std::string time :
       {"2026-11-21T18:00:00Z", "2026-11-21T19:00:00+01:00", "2026-11-21T18:00:00.000Z",
        "2026-11-21 17:30:00.5-00:30", "2026-11-22t05:45:00+11:45", "2026-11-21T18:00:00z"}) {
    EXPECT_EQ(end_of_pause(time), "2026-11-21T18:00:00Z") << time;
    EXPECT_EQ(end_of_pause('"' + time + '"'), "2026-11-21T18:00:00Z") << time;
  }
  EXPECT_EQ(end_of_pause("9999-12-31T23:59:59Z"), "9999-12-31T23:59:59Z");
}

TEST(PauseUntil, without_an_offset_is_refused) {
  for (const std::string time : {"2026-11-21T18:00:00", "2026-11-21", "18:00:00"})
    EXPECT_EQ(end_of_pause(time), "bad-value: `until` in [pause.n1] is `" + time +
                                      "`; expected a date and time with `Z` or an offset");
  EXPECT_TRUE(end_of_pause("5").starts_with("wrong-type: "));
}

TEST(PauseWhy, may_have_joiners_inside_words_but_no_override) {
  EXPECT_EQ(findings(load_pause("2026-11-21T18:00:00Z", "\\u0645\\u06cc\\u200c\\u0631\\u0648\\u0645")),
            Findings{});
  EXPECT_FALSE(load_pause("2026-11-21T18:00:00Z", "a\\u200cb").desired);
  EXPECT_FALSE(load_pause("2026-11-21T18:00:00Z", "\\u0645\\u202e").desired);
}

TEST(BridgeName, that_linux_reserves_is_refused) {
  for (const std::string name : {"all", "default"}) {
    const Findings found = findings(load_tables(kNode + ("[nodes.n1.bridges." + name + "]\n")));
    ASSERT_EQ(found.size(), 1U) << name;
    EXPECT_TRUE(found[0].starts_with("reserved-name: ")) << found[0];
  }
}

}  // namespace
}  // namespace kiln::config::user_text_test
