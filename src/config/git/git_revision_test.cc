#include "config/git/git_revision.h"

#include "config/git/git_checkout.h"
#include "config/git/git_for_test.h"

namespace kiln::config {
namespace {

class GitRevision : public GitFolder {
 protected:
  std::string revision(const std::vector<std::string>& names) const {
    const SystemFileIo disk;
    const Checkout checkout(disk);
    for (const std::string& name : names) static_cast<void>(checkout.read((folder_ / name).string()));
    return checkout.revision().value_or("an error");
  }
};

TEST_F(GitRevision, is_empty_outside_a_repository) {
  write("kiln.toml", "a");
  EXPECT_EQ(revision({"kiln.toml"}), "");
  EXPECT_EQ(revision({"missing.toml"}), "");
  EXPECT_EQ(revision({}), "");
}

TEST_F(GitRevision, is_empty_before_the_first_commit) {
  write("kiln.toml", "a");
  git("init");
  EXPECT_EQ(revision({"kiln.toml"}), "");
}

TEST_F(GitRevision, is_the_commit_or_dirty) {
  write("site/kiln.toml", "a");
  write("site/nodes/n1.toml", "b");
  git("init");
  git("add .");
  git("commit -m first");
  const std::string clean = revision({"site/kiln.toml", "site/nodes/n1.toml"});
  EXPECT_EQ(clean.size(), 12U);
  EXPECT_EQ(clean.find('-'), std::string::npos);

  write("unrelated", "c");
  EXPECT_EQ(revision({"site/kiln.toml"}), clean);
  write("site/nodes/n2.toml", "untracked");
  EXPECT_EQ(revision({"site/kiln.toml", "site/nodes/n2.toml"}), clean + "-dirty");
  write("site/nodes/n1.toml", "changed");
  EXPECT_EQ(revision({"site/kiln.toml"}), clean);
  EXPECT_EQ(revision({"site/kiln.toml", "site/nodes/n1.toml"}), clean + "-dirty");
  git("add .");
  EXPECT_EQ(revision({"site/kiln.toml", "site/nodes/n1.toml"}), clean + "-dirty")
      << "staged is not committed";
}

TEST_F(GitRevision, is_empty_for_what_git_ignores) {
  write(".gitignore", "build/");
  write("build/kiln.toml", "a");
  git("init");
  git("add .");
  git("commit -m first");
  EXPECT_EQ(revision({"build/kiln.toml"}), "");
}

TEST_F(GitRevision, knows_which_of_two_commits_is_newer) {
  write("kiln.toml", "a");
  git("init");
  git("add .");
  git("commit -m first");
  const std::string first = revision({"kiln.toml"});
  write("kiln.toml", "b");
  git("commit -a -m second");
  const std::string second = revision({"kiln.toml"});
  git("checkout -b aside HEAD~");
  write("kiln.toml", "c");
  git("commit -a -m aside");
  const std::string aside = revision({"kiln.toml"});

  const std::string file = (folder_ / "kiln.toml").string();
  EXPECT_EQ(git_descent(file, first, first + "-dirty"), Descent::same);
  EXPECT_EQ(git_descent(file, second, first), Descent::newer);
  EXPECT_EQ(git_descent(file, first, second), Descent::older);
  EXPECT_EQ(git_descent(file, second, aside), Descent::apart);
  EXPECT_EQ(git_descent(file, second, "0123456789ab"), Descent::unknown);
  EXPECT_EQ(git_descent("/nowhere/kiln.toml", second, first), Descent::unknown);
}

}  // namespace
}  // namespace kiln::config
