#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "cli/world_for_test.h"
#include "config/git/git_for_test.h"
#include "engine/safety/safeguards.h"
#include "resources/nb/roster.h"

namespace kiln::cli::git_guards_test {
namespace {

class GitGuards : public config::GitFolder {
 protected:
  std::string file() const { return (folder_ / "kiln.toml").string(); }
  /// Writes the configuration to the disk, for git, and to the fake files, for kiln.
  void configure(const std::string& text) {
    write("kiln.toml", text);
    controller_.files.files[file()] = text;
  }
  void commit(const std::string& text) {
    configure(text);
    git("init");
    commit_all("change");
  }
  /// Runs a command with CI=true.
  Ran run(std::vector<std::string> words) {
    words.push_back(file());
    return controller_.in_world([&](World& world) {
      world.environment = [](const std::string& name) -> std::string {
        if (name == "HOME") return "/nonexistent";
        return name == "CI" ? "true" : "";
      };
      return cli::run(words, world);
    });
  }
  void expect_refusal(const std::vector<std::string>& words, const std::string& reason) {
    const Ran ran = run(words);
    EXPECT_EQ(ran.code, ExitCode::invalid) << words.front();
    EXPECT_TRUE(ran.err.contains(reason)) << ran.err;
  }

  Controller controller_;
};

TEST_F(GitGuards, an_unreadable_repository_is_a_warning_unless_an_option_asks_for_a_guard) {
  git("init --object-format=sha256");
  commit(kOneNode);
  for (const char* command : {"validate", "plan", "apply", "destroy"}) {
    const Ran ran = run({command});
    EXPECT_NE(ran.code, ExitCode::invalid) << ran.err;
    EXPECT_TRUE(ran.err.contains("warning: kiln cannot read the format")) << ran.err;
  }
  for (const char* option : {"--require-clean", "--allowed-signers=signers", "--rev=HEAD"})
    expect_refusal({"apply", option}, "cannot read the format");
  expect_refusal({"watch"}, "cannot read the format");
}

TEST_F(GitGuards, a_missing_included_file_is_a_warning_unless_it_asks_for_a_guard) {
  for (const std::string text : {"[switches.a]\n", "[git]\n"}) {
    write("more-a.toml", text);
    commit(std::string("include = ['more-*.toml']\n") + kOneNode);
    std::filesystem::remove(folder_ / "more-a.toml");
    const Ran ran = run({"validate"});
    EXPECT_EQ(ran.code, text == "[git]\n" ? ExitCode::invalid : ExitCode::done) << ran.err;
    EXPECT_TRUE(ran.err.contains("missing from the work tree")) << ran.err;
  }
}

TEST_F(GitGuards, a_file_that_a_sparse_checkout_omits_stops_changes_but_not_renewals) {
  write("more-a.toml", "[switches.a]\n");
  commit(std::string("include = ['more-*.toml']\n") + kOneNode);
  git("update-index --skip-worktree more-a.toml");
  std::filesystem::remove(folder_ / "more-a.toml");
  expect_refusal({"apply"}, "missing from the work tree");
  EXPECT_NE(run({"apply", "--only", "renew"}).code, ExitCode::invalid);
}

TEST_F(GitGuards, a_deleted_file_does_not_hide_one_that_a_sparse_checkout_omits) {
  for (const char* name : {"a-1.toml", "b-1.toml", "b-2.toml"}) write(name, "# empty\n");
  commit(std::string("include = ['a-*.toml', 'b-*.toml']\n") + kOneNode);
  git("update-index --skip-worktree b-2.toml");
  for (const char* name : {"a-1.toml", "b-1.toml", "b-2.toml"}) std::filesystem::remove(folder_ / name);
  expect_refusal({"apply"}, "b-2.toml` is committed");
}

TEST_F(GitGuards, with_a_git_table_an_unreadable_repository_stops_changes_but_not_inspection) {
  commit(std::string(kOneNode) + "[git]\n");
  std::filesystem::remove(folder_ / ".git/HEAD");
  for (const char* command : {"validate", "plan", "apply", "watch", "destroy"})
    expect_refusal({command}, "cannot open the git repository");
  const Ran history = run({"history", "--local"});
  EXPECT_EQ(history.code, ExitCode::done);
  EXPECT_TRUE(history.err.starts_with("warning: cannot open the git repository")) << history.err;
}

TEST_F(GitGuards, require_clean_needs_a_commit) {
  configure(kOneNode);
  expect_refusal({"validate", "--require-clean"}, "is not in a git commit");
  git("init");
  expect_refusal({"validate", "--require-clean"}, "is not in a git commit");
  commit_all("first");
  EXPECT_EQ(run({"validate", "--require-clean"}).code, ExitCode::done);
}

TEST_F(GitGuards, only_commands_that_change_hosts_report_that_nothing_was_changed) {
  configure(kOneNode);
  for (const std::string command : {"validate", "plan", "apply"})
    for (const char* option : {"--require-clean", "--rev=missing"}) {
      const Ran ran = run({command, option});
      EXPECT_EQ(ran.code, ExitCode::invalid) << ran.err;
      EXPECT_EQ(ran.err.contains("nothing was changed"), command == "apply") << command << ran.err;
    }
}

TEST_F(GitGuards, the_signers_of_head_count_when_the_work_tree_lacks_them) {
  commit(std::string(kOneNode) + "[git]\nallowed-signers = \"signers\"\n");
  git("checkout -b unsigned");
  commit(kOneNode);
  git("checkout main");
  controller_.files.files.clear();
  expect_refusal({"validate", "--rev", "unsigned"}, "it has no signature");
}

TEST_F(GitGuards, a_pipeline_may_edit_its_file_unless_git_is_configured) {
  commit(kOneNode);
  configure(std::string(kOneNode) + "# generated\n");
  const Ran ran = run({"apply", "-y"});
  EXPECT_NE(ran.code, ExitCode::invalid) << ran.err;
  EXPECT_TRUE(ran.err.starts_with("warning: the configuration has uncommitted changes")) << ran.err;
  configure(std::string(kOneNode) + "[git]\n");
  expect_refusal({"apply", "-y"}, "error: the configuration has uncommitted changes");
}

TEST(PipelineRule, only_a_deployment_from_a_clean_commit_requires_one) {
  const auto refuses = [](const std::string& live, const std::string& revision) {
    Desired desired;
    desired.revision = revision;
    Facts facts;
    facts.set({kCluster, resources::roster_look()},
              RowsSeen({{Uuid(), {{"external_ids", ovsdb::Value::string_map({{"kiln-commit", live}})}}}}));
    const auto refusal = engine::check_committed(desired, facts);
    return refusal && refusal->ending == engine::Ending::invalid;
  };
  EXPECT_TRUE(refuses("0123456789ab", "0123456789ab-dirty"));
  EXPECT_FALSE(refuses("0123456789ab", ""));
  EXPECT_FALSE(refuses("0123456789ab", "cccccccccccc"));
  EXPECT_FALSE(refuses("0123456789ab-dirty", "cccccccccccc-dirty"));
  EXPECT_FALSE(refuses("", "cccccccccccc-dirty"));
}

}  // namespace
}  // namespace kiln::cli::git_guards_test
