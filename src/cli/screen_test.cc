#include "cli/screen.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "base/toml_string.h"
#include "cli/arguments.h"
#include "cli/exit_code.h"
#include "cli/world.h"
#include "cli/world_for_test.h"

namespace kiln::cli::screen_test {
namespace {

TEST(Screen, escapes_an_override_in_results_and_messages) {
  const std::string text = "a\u202eb\u202c\n";
  const Ran ran = Controller().in_world([&](World& world) {
    Screen screen(world, Arguments{});
    screen.result([&] { return std::string(text); }, {});
    screen.talk(text);
    screen.result(text);
    return ExitCode::done;
  });
  EXPECT_EQ(ran.err, "a\\u202eb\\u202c\n");
  EXPECT_EQ(ran.out, "a\\u202eb\\u202c\n" + text) << "raw output to a pipe is exact";
}

TEST(TomlText, escapes_an_override) {
  EXPECT_EQ(toml_string(std::string("ü\u202eb\u202c")), R"("ü\u202eb\u202c")");
}

TEST(Sarif, locates_an_unreadable_configuration_at_its_path) {
  for (const std::vector<std::string>& more : {std::vector<std::string>{}, {"--rev", "no-such-revision"}}) {
    std::vector<std::string> words{"validate", "--diagnostics", "sarif", "site/ovn.toml"};
    words.insert(words.end(), more.begin(), more.end());
    const Ran ran = run_with(words, {});
    EXPECT_EQ(ran.code, ExitCode::invalid);
    const auto results = nlohmann::json::parse(ran.out).at("runs").at(0).at("results");
    ASSERT_EQ(results.size(), 1U);
    EXPECT_EQ(results[0].at("locations").at(0).at("physicalLocation").at("artifactLocation").at("uri"),
              "site/ovn.toml");
  }
}

}  // namespace
}  // namespace kiln::cli::screen_test
