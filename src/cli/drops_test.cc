#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "cli/world_for_test.h"
#include "render/schema_for_test.h"

namespace kiln::cli::drops_test {
namespace {

Ran drops(std::vector<std::string> words) {
  words.insert(words.begin(), "drops");
  return run_with(words, {{"kiln.toml", kOneNode}});
}

TEST(Drops, an_unread_node_makes_the_result_incomplete) {
  const Ran text = drops({});
  EXPECT_EQ(text.code, ExitCode::failed);
  EXPECT_TRUE(text.out.contains("(incomplete)")) << text.out;
  EXPECT_TRUE(text.out.contains("Incomplete: n1: the log was not read: n1 does not tell\n")) << text.out;
  EXPECT_TRUE(drops({"--format", "toml"}).out.contains("# Incomplete: n1: the log was not read"));

  const Ran ran = drops({"--json"});
  EXPECT_EQ(ran.code, ExitCode::failed);
  const auto json = nlohmann::json::parse(ran.out);
  EXPECT_EQ(render::schema_problems("schemas/drops.schema.json", json), "");
  EXPECT_EQ(json["complete"], false);
  EXPECT_EQ(json["problems"].back()["node"], "n1");
}

TEST(Drops, refuses_bad_options) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases{
      {{"--since", "yesterday"}, "neither a duration"},
      {{"--address", "10.0.0.256"}, "neither an IP address nor a network"},
      {{"--port", "a/b"}, "there is no port `a/b`"},
      {{"--group", "web"}, "there is no group `web`"},
      {{"--rule", "web/x"}, "there is no rule `web/x`"},
      {{"--log", "/nonexistent/ovn-controller.log"}, "No such file"},
      {{"--log", "/"}, "not a regular file"},
      {{"--log", "a.log", "--node", "n1"}, "cannot be used with --node"},
      {{"--json", "--format", "toml"}, "cannot be used with --format toml"}};
  for (const auto& [words, message] : cases) {
    const Ran ran = drops(words);
    EXPECT_EQ(ran.code, ExitCode::usage) << message;
    EXPECT_TRUE(ran.err.contains(message)) << ran.err;
  }
  const Ran ran = drops({"--node", "n9"});
  EXPECT_NE(ran.code, ExitCode::done);
  EXPECT_TRUE(ran.err.contains("n9")) << ran.err;
}

}  // namespace
}  // namespace kiln::cli::drops_test
