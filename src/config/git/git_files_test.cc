#include "config/git/git_files.h"

#include "config/git/git_for_test.h"
#include "config/load.h"

namespace kiln::config {
namespace {

class GitFiles : public GitFolder {
 protected:
  GitFiles() {
    write("site/kiln.toml",
          "include = [\"nodes/*.toml\"]\n[cluster]\nname = \"edge\"\n[ca]\npassphrase = { env = \"P\" }\n");
    write("site/nodes/n1.toml", "[nodes.n1]\naddress = \"192.0.2.1\"\n");
    write("site/nodes/.hidden.toml", "no TOML");
    write("site/nodes/deeper/n9.toml", "no TOML");
    git("init");
    git("add .");
    git("commit -m first");
    git("tag first");
    write("site/nodes/n2.toml", "[nodes.n2]\naddress = \"192.0.2.2\"\n");
    git("add .");
    git("commit -m second");
    write("site/nodes/n3.toml", "untracked");
  }
  std::string file() const { return (folder_ / "site/kiln.toml").string(); }
};

TEST_F(GitFiles, are_those_of_the_commit_with_all_includes) {
  for (const auto& [revision, nodes] : {std::pair("first", 1U), std::pair("HEAD", 2U)}) {
    const auto commit = files_of_commit(file(), revision);
    ASSERT_TRUE(commit) << commit.error().text();
    const SystemFileIo disk;
    const Loaded loaded = load(file(), disk, *commit->files);
    ASSERT_TRUE(loaded.desired) << loaded.diags.all().front().message;
    EXPECT_EQ(loaded.desired->nodes.size(), nodes) << revision;
  }
}

TEST_F(GitFiles, need_not_be_there_any_more) {
  std::filesystem::remove_all(folder_ / "site");
  const auto commit = files_of_commit(file(), "first");
  ASSERT_TRUE(commit) << commit.error().text();
  EXPECT_TRUE(commit->files->read(file()));
  EXPECT_EQ(commit->files->match((folder_ / "site/nodes/*.toml").string()),
            std::vector<std::string>{(folder_ / "site/nodes/n1.toml").string()});
}

TEST_F(GitFiles, are_no_others) {
  const auto commit = files_of_commit(file(), "HEAD");
  ASSERT_TRUE(commit);
  for (const std::string& other : {(folder_ / "site/nodes/n3.toml").string(), std::string("/etc/passwd")}) {
    const auto text = commit->files->read(other);
    ASSERT_FALSE(text) << other;
    EXPECT_EQ(text.error().code(), ErrorCode::not_found);
  }
  ASSERT_EQ(commit->files->match("/etc/*"), std::vector<std::string>{"/etc/*"});
  EXPECT_EQ(commit->files->read("/etc/*").error().text(), "`/etc/` is outside the git repository");
  EXPECT_FALSE(commit->files->read((folder_ / "site").string())) << "a folder";
}

TEST_F(GitFiles, of_a_commit_that_is_not_there_are_an_error) {
  const auto commit = files_of_commit(file(), "no-such-branch");
  ASSERT_FALSE(commit);
  EXPECT_NE(commit.error().text().find("no commit `no-such-branch`"), std::string::npos);
  EXPECT_FALSE(files_of_commit("/nowhere/kiln.toml", "HEAD"));
}

}  // namespace
}  // namespace kiln::config
