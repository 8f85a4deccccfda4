#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "cli/world_for_test.h"
#include "compat/samples.h"
#include "config/load.h"
#include "engine/backup/backup.h"
#include "engine/history/journal_read.h"
#include "engine/safety/unattended.h"
#include "ovsdb/standalone.h"
#include "pki/authority.h"
#include "planfile/saved_plan.h"
#include "planner/recheck.h"

// The files that each release stored on the control machine open with all their content.

namespace kiln::compat::local_files_test {
namespace {

using cli::ExitCode;
using nlohmann::json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::Pair;

/// Runs commands beside the release's files. No command can reach a host or change one.
cli::Ran run_on(const std::string& release, const std::vector<std::string>& words) {
  cli::Controller controller;
  for (const char* name : {"first.plan", "second.plan"})
    controller.files.files[name] = sample_text(release, name);
  return controller.run(words);
}

/// Each value of `stored` is at the same place in `shown`, which may have more keys. Descriptions may change.
void expect_contains(const json& shown, const json& stored) {
  for (const json& difference : json::diff(stored, shown)) {
    const json::json_pointer place(difference.at("path").get<std::string>());
    const bool is_new_key = difference.at("op") == "add" && stored.at(place.parent_pointer()).is_object();
    const bool is_description = difference.at("op") == "replace" && place.back() == "text" &&
                                place.to_string().starts_with("/steps/");
    EXPECT_TRUE(is_new_key || is_description) << difference;
  }
}

class LocalFiles : public ::testing::TestWithParam<std::string> {};

TEST_P(LocalFiles, show_prints_all_of_a_saved_plan) {
  for (const char* name : {"first.plan", "second.plan"}) {
    const cli::Ran ran = run_on(GetParam(), {"show", name, "--json"});
    ASSERT_EQ(ran.code, ExitCode::done) << ran.err;
    EXPECT_THAT(ran.err, Not(HasSubstr("edited")));
    json stored = json::parse(sample_text(GetParam(), name));
    stored.erase("saved");
    stored.erase("format_version");
    expect_contains(json::parse(ran.out), stored);
  }
}

TEST_P(LocalFiles, show_renders_a_saved_plan_for_people) {
  for (const char* format : {"--format=text", "--format=markdown", "--format=html"}) {
    const cli::Ran ran = run_on(GetParam(), {"show", "second.plan", "--exit-code", format});
    EXPECT_EQ(ran.code, ExitCode::pending) << format << ran.err;
    EXPECT_THAT(ran.out, HasSubstr("02:00:00:00:01:0c")) << format;
    EXPECT_THAT(ran.out, HasSubstr("logical-switch/taken")) << format;
  }
}

TEST_P(LocalFiles, explain_knows_every_step_of_a_saved_plan) {
  const json steps = json::parse(sample_text(GetParam(), "second.plan")).at("steps");
  ASSERT_FALSE(steps.empty());
  for (const json& step : steps) {
    const cli::Ran ran = run_on(GetParam(), {"explain", step.at("id"), "second.plan"});
    EXPECT_EQ(ran.code, ExitCode::done) << ran.err;
    EXPECT_THAT(ran.out, HasSubstr(step.at("title").get<std::string>()));
  }
}

TEST_P(LocalFiles, the_journal_has_the_first_run_with_every_step_of_its_plan) {
  const engine::PastRuns past = engine::read_journal(sample_text(GetParam(), "journal.jsonl"));
  EXPECT_THAT(past.unread, IsEmpty());
  ASSERT_FALSE(past.runs.empty());
  const engine::PastRun& run = past.runs.front();
  const json plan = json::parse(sample_text(GetParam(), "first.plan"));
  EXPECT_EQ(run.command, "apply");
  EXPECT_EQ(run.cluster, "sample");
  EXPECT_EQ(run.revision, plan.at("revision").get<std::string>());
  EXPECT_EQ(run.steps_in_plan, plan.at("steps").size());
  EXPECT_EQ(run.result(), engine::PastResult::complete);
  std::map<std::string, std::vector<std::string>> planned;
  for (const json& step : plan.at("steps"))
    for (const json& action : step.at("actions"))
      planned[step.at("id").get<std::string>()].push_back(action.at("text"));
  std::map<std::string, std::vector<std::string>> done;
  for (const engine::PastStep& step : run.steps)
    for (const engine::PastAction& action : step.actions) done[step.step].push_back(action.action);
  EXPECT_EQ(done, planned);
}

TEST_P(LocalFiles, a_backup_has_both_databases) {
  const SystemFileIo files;
  const Result<engine::Backup> backup = engine::read_backup(sample_path(GetParam(), "backup"), files);
  ASSERT_TRUE(backup) << backup.error().text();
  const json manifest = json::parse(sample_text(GetParam(), "backup/backup.json"));
  EXPECT_EQ(backup->cluster, "sample");
  EXPECT_EQ(backup->time, manifest.at("time").get<std::string>());
  json databases = json::array();
  std::map<std::string, std::size_t> ports;
  for (const engine::BackedUp& copy : backup->databases) {
    databases.push_back(engine::to_json(copy));
    auto content = ovsdb::read_standalone(sample_text(GetParam(), "backup/" + copy.file));
    ASSERT_TRUE(content) << content.error().text();
    ports[content->name] =
        content->rows[copy.database == Database::northbound ? "Logical_Switch_Port" : "Port_Binding"].size();
  }
  expect_contains(databases, manifest.at("databases"));
  EXPECT_THAT(ports, ElementsAre(Pair("OVN_Northbound", 2U), Pair("OVN_Southbound", 2U)));
}

/// It signs at a time taken from its own certificate, so the test outlives that certificate.
TEST_P(LocalFiles, the_ca_opens_with_its_passphrase_and_signs) {
  const std::string certificate = sample_text(GetParam(), "pki/ca.pem");
  const std::string key = sample_text(GetParam(), "pki/ca.key");
  EXPECT_FALSE(pki::Authority::open(certificate, key, Secret("another passphrase")));
  const auto ca = pki::Authority::open(certificate, key, Secret("passphrase of the sample CA"));
  ASSERT_TRUE(ca) << ca.error().text();
  EXPECT_EQ(ca->certificate().shape.common_name, "kiln sample CA");
  cli::FixedRandom random;
  const TimePoint at = ca->certificate().not_before + std::chrono::days(1);
  const auto renewed = ca->renew(30, random, at).value_or("");
  const auto read = pki::read_certificate(renewed);
  ASSERT_TRUE(read) << read.error().text();
  EXPECT_TRUE(pki::verify_issued_by(*read, ca->certificate(), at));
}

TEST_P(LocalFiles, the_configuration_loads_with_its_include) {
  const config::Loaded loaded = config::load(sample_path(GetParam(), "kiln.toml"), SystemFileIo());
  ASSERT_TRUE(loaded.desired);
  const Desired& desired = *loaded.desired;
  EXPECT_EQ(desired.cluster.name, "sample");
  EXPECT_EQ(desired.files.size(), 2U);
  EXPECT_TRUE(desired.nodes.at("n1").auto_services);
  EXPECT_EQ(desired.workloads.at("b").port, "ls1/b");
  EXPECT_EQ(desired.workloads.at("b").ip, "10.1.0.11/24");
  EXPECT_EQ(desired.checks.size(), 1U);
}

TEST_P(LocalFiles, the_example_with_every_key_is_valid) {
  const cli::Ran ran =
      cli::run_with({"validate"}, {{"kiln.toml", sample_text(GetParam(), "everything.toml")}});
  EXPECT_EQ(ran.code, ExitCode::done) << ran.err;
}

TEST_P(LocalFiles, the_other_examples_are_valid) {
  for (const std::string& name : sample_names(GetParam(), "examples/*.toml")) {
    const cli::Ran ran = cli::run_with({"validate"}, {{"kiln.toml", sample_text(GetParam(), name)}});
    EXPECT_EQ(ran.code, ExitCode::done) << name << ran.err;
  }
}

INSTANTIATE_TEST_SUITE_P(Releases, LocalFiles, ::testing::ValuesIn(releases()));

TEST(PlanFormat1, is_stale_for_apply) {
  for (const char* name : {"first.plan", "second.plan"}) {
    const cli::Ran ran = run_on("4d25002", {"apply", name, "--require-clean", "--json"});
    ASSERT_EQ(ran.code, ExitCode::stale) << ran.err;
    EXPECT_THAT(ran.err, HasSubstr(std::string("kiln plan -o ") + name + " kiln.toml"));
    const json result = json::parse(ran.out);
    EXPECT_EQ(result.at("result"), "stale");
    EXPECT_EQ(result.at("mutations"), 0);
    EXPECT_EQ(result.at("stale").at(0).at("planned"), "1.0");
  }
}

TEST(PlanFormat1, is_shown_with_a_warning) {
  EXPECT_THAT(run_on("4d25002", {"show", "first.plan"}).err, HasSubstr("earlier format 1.0"));
}

TEST(PlanFormat2, still_matches_its_id) {
  for (const char* release : {"c310742", "c8faa6a0", "be525148"}) {
    for (const char* pattern : {"*.plan", "*/*.plan"}) {
      for (const std::string& name : sample_names(release, pattern)) {
        const auto saved = planfile::read_saved_plan(sample_text(release, name));
        ASSERT_TRUE(saved) << saved.error().text();
        EXPECT_EQ(saved->earlier_format, "");
        EXPECT_THAT(planner::edited(saved->plan), IsEmpty()) << release << ' ' << name;
      }
    }
  }
}

/// Nothing is lost between reading a plan and writing it again.
TEST(PlanFormat2, keeps_access_changes_module_instances_and_versions) {
  for (const std::string& name : sample_names("be525148", "*/*.plan")) {
    SCOPED_TRACE(name);
    const std::string text = sample_text("be525148", name);
    const auto saved = planfile::read_saved_plan(text);
    ASSERT_TRUE(saved) << saved.error().text();
    EXPECT_EQ(saved->defaults_version, 2);
    EXPECT_THAT(saved->kiln_version, HasSubstr("be52514"));
    expect_contains(json::parse(planfile::saved_plan_text(*saved)), json::parse(text));
  }
}

TEST(Modules, of_the_example_are_valid) {
  for (const std::string& name : sample_names("be525148", "examples/company/*.toml"))
    EXPECT_TRUE(config::load(sample_path("be525148", name), SystemFileIo()).desired) << name;
}

TEST(PinsFormat1, give_the_ports_their_addresses_without_a_database) {
  const cli::Ran ran = cli::run_with({"ports", "--local", "--json"},
                                     {{"kiln.toml", sample_text("be525148", "addresses/kiln.toml")},
                                      {"kiln.pins", sample_text("be525148", "addresses/kiln.pins")}});
  ASSERT_EQ(ran.code, ExitCode::done) << ran.err;
  EXPECT_TRUE(ran.err.contains("[no-resolver]") && ran.err.ends_with("kiln.toml: 1 warning\n")) << ran.err;
  json stored = json::parse(sample_text("be525148", "addresses/ports.json"));
  for (json& port : stored.at("ports")) port.erase("state");
  expect_contains(json::parse(ran.out), stored);
}

TEST(JournalFormat1, keeps_failed_checks_and_rollbacks) {
  const engine::PastRuns past = engine::read_journal(sample_text("be525148", "checks/journal.jsonl"));
  EXPECT_THAT(past.unread, IsEmpty());
  std::vector<std::string> results;
  for (const engine::PastRun& run : past.runs) results.emplace_back(to_string(run.result()));
  ASSERT_THAT(results, ElementsAre("complete", "check-failed", "rolled-back", "check-failed"));
  ASSERT_EQ(past.runs.back().failed_checks.size(), 1U);
  const engine::PastCheck& check = past.runs.back().failed_checks.front();
  EXPECT_EQ(check.check, "check/1");
  EXPECT_THAT(check.title, HasSubstr("a/web reaches a/db on tcp/5432"));
  EXPECT_THAT(check.why, HasSubstr("dropped by unmanaged ACL"));
}

TEST(JournalFormat1, keeps_failed_and_killed_runs) {
  const engine::PastRuns past = engine::read_journal(sample_text("c310742", "journal.jsonl"));
  std::vector<std::string> runs;
  for (const engine::PastRun& run : past.runs) {
    runs.push_back(run.command + ' ' + std::string(to_string(run.result())));
    EXPECT_EQ(run.by, "root@control");
    EXPECT_THAT(run.nodes, ElementsAre(Pair("n1", "10.252.0.11")));
  }
  EXPECT_THAT(runs, ElementsAre("apply complete", "watch complete", "apply partly", "apply complete",
                                "apply complete", "apply killed"));
}

TEST(WatcherMemory, keeps_what_was_repaired) {
  const auto memory = engine::WatchMemory::read(sample_text("c310742", "journal.jsonl.watch"));
  EXPECT_EQ(memory.commit, "2d68a3af1b27");
  EXPECT_TRUE(memory.settled);
  EXPECT_EQ(memory.planned_at, "2026-12-25T20:45:14Z");
  ASSERT_EQ(memory.mended.size(), 1U);
  EXPECT_EQ(memory.mended.begin()->first, "logical-switch-port/ls1/b addresses");
  EXPECT_EQ(format_utc(memory.mended.begin()->second), "2026-12-25T20:45:15Z");
}

TEST(WatcherMemory, keeps_the_refused_commit) {
  const std::string text = sample_text("be525148", "checks/journal.jsonl.watch");
  const auto memory = engine::WatchMemory::read(text);
  EXPECT_EQ(memory.refused.size(), 12U);
  EXPECT_THAT(text, HasSubstr("\nrefused " + memory.refused + '\n'));
}

}  // namespace
}  // namespace kiln::compat::local_files_test
