#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "cli/world_for_test.h"
#include "render/schema_for_test.h"

// What programs read: a document on stdout whatever happens, or one in a file beside the text.

namespace kiln::cli::json_test {
namespace {

using nlohmann::json;

/// The one line of stdout that tells why there is no result.
json failure_of(const Ran& ran) {
  const json failure = json::parse(ran.out, nullptr, false);
  EXPECT_FALSE(failure.is_discarded()) << ran.out << ran.err;
  EXPECT_EQ(render::schema_problems("schemas/error.schema.json", failure), "") << ran.out;
  EXPECT_EQ(ran.out.find('\n'), ran.out.size() - 1) << ran.out;
  EXPECT_EQ(failure.value("exit_code", 0), static_cast<int>(ran.code));
  return failure;
}

const std::string kInvalid = std::string(kOneNode) + "adress = \"192.0.2.12\"\n";

}  // namespace

TEST(Json, a_file_that_is_not_valid_is_told_on_stdout_too) {
  for (const char* command :
       {"plan", "apply", "verify", "status", "doctor", "history", "backup", "reboot", "destroy", "logs"}) {
    const Ran ran = run_with({command, "--json"}, {{"kiln.toml", kInvalid}});
    EXPECT_EQ(ran.code, ExitCode::invalid) << command;
    const json failure = failure_of(ran);
    ASSERT_EQ(failure["diagnostics"].size(), 1U) << command;
    EXPECT_EQ(failure["diagnostics"][0]["slug"], "unknown-key");
    EXPECT_EQ(failure["diagnostics"][0]["span"]["line"], 10);
  }
}

TEST(Json, so_is_what_stops_a_command) {
  const json closed = failure_of(run_with({"backup", "--json", "--survivor=n9"}, {{"kiln.toml", kOneNode}}));
  EXPECT_EQ(closed["error"], "no node `n9` in kiln.toml");
  EXPECT_EQ(closed["state"], "no backup was created");
  const json usage = failure_of(run_with({"plan", "--json", "--jsn"}, {}));
  EXPECT_EQ(usage["exit_code"], 64);
  EXPECT_TRUE(usage["error"].get<std::string>().starts_with("kiln: unknown option `--jsn`")) << usage;
}

TEST(Json, somebody_who_says_no_is_told_as_well) {
  Controller controller;
  controller.files.files = {{"kiln.toml", file_with_passphrase()},
                            {"/passphrase", "correct horse battery staple\n"}};
  controller.terminal = true;
  controller.typed = "n\n";
  const json refused = failure_of(controller.run({"apply", "--json"}));
  EXPECT_EQ(refused["error"], "not approved");
  EXPECT_EQ(refused["state"], "nothing was changed");
}

TEST(Json, a_result_is_alone_though_its_code_is_not_0) {
  const Ran ran = run_with({"plan", "--json", "--detailed-exitcode"}, {{"kiln.toml", kOneNode}});
  EXPECT_EQ(ran.code, ExitCode::pending);
  EXPECT_TRUE(json::parse(ran.out).contains("steps"));
}

TEST(Json, into_a_file_it_goes_beside_the_text) {
  Controller controller;
  controller.files.files = {{"kiln.toml", kOneNode}};
  const Ran text = controller.run({"plan"});
  const Ran both = controller.run({"plan", "--json-into=plan.json"});
  EXPECT_EQ(both.out, text.out);
  EXPECT_EQ(both.code, text.code);
  EXPECT_EQ(controller.files.files["plan.json"], controller.run({"plan", "--json"}).out);
  EXPECT_EQ(controller.run({"status", "--json-into", "status.json"}).code, ExitCode::failed);
  EXPECT_EQ(json::parse(controller.files.files["status.json"])["cluster"], "edge");
}

TEST(Json, into_a_file_a_failure_replaces_the_result_of_before) {
  Controller controller;
  controller.files.files = {{"kiln.toml", kInvalid}, {"plan.json", "{\"steps\": []}"}};
  const Ran ran = controller.run({"plan", "--json-into=plan.json"});
  EXPECT_EQ(ran.out, "");
  EXPECT_EQ(json::parse(controller.files.files["plan.json"])["result"], "error");
}

TEST(Json, a_file_that_cannot_be_written_is_an_error) {
  Controller controller;
  controller.files.files = {{"kiln.toml", kOneNode}};
  controller.files.refused = "plan.json";
  const Ran ran = controller.run({"plan", "--json-into=plan.json"});
  EXPECT_EQ(ran.code, ExitCode::failed);
  EXPECT_TRUE(ran.err.ends_with("the result was not saved\n")) << ran.err;
}

}  // namespace kiln::cli::json_test
