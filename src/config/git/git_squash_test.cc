#include "config/git/git_squash.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "config/git/git_for_test.h"
#include "config/git/git_revision.h"

namespace kiln::config::git_squash_test {
namespace {

class GitSquash : public GitFolder {
 protected:
  GitSquash() {
    git("init");
    change("kiln.toml", "first\n");
    git("checkout -b topic");
    change("kiln.toml", "first\nsecond\n");
    change("kiln.toml", "first\nsecond\nthird\n");
    apply();
    git("checkout main");
  }
  void change(const std::string& name, const std::string& text) {
    write(name, text);
    commit_all("change" + std::to_string(++changes_));
  }
  std::vector<std::string> files() const { return {(folder_ / "kiln.toml").string()}; }
  std::string id(const std::string& revision) const {
    return find_commit(files().front(), revision).value().id.substr(0, 12);
  }
  /// Records HEAD as the commit that was applied last.
  void apply() {
    applied_ = id("HEAD");
    record_ = make_patch_record(files(), applied_);
  }
  void squash() const {
    git("merge --squash topic");
    git("commit -m squashed");
  }
  /// Leaves the repository as a new clone would have it.
  void delete_branch() const {
    git("branch -D topic");
    git("update-ref -d ORIG_HEAD");
    git("reflog expire --expire=now --all");
    git("gc --prune=now");
    ASSERT_FALSE(find_commit(files().front(), applied_));
  }
  Descent descent(const std::string& revision = "HEAD") const {
    return descent_from_applied(files(), id(revision), applied_ + ' ' + record_);
  }

  int changes_ = 0;
  std::string applied_;
  std::string record_;
};

TEST_F(GitSquash, a_squash_merge_and_later_commits_are_newer) {
  change("other.toml", "merged meanwhile\n");
  squash();
  change("kiln.toml", "rewritten\n");
  delete_branch();
  EXPECT_EQ(descent(), Descent::newer);
  EXPECT_EQ(descent("HEAD~"), Descent::newer);
  EXPECT_EQ(descent("HEAD~2"), Descent::apart);
  EXPECT_EQ(descent("HEAD~3"), Descent::apart);
}

TEST_F(GitSquash, a_rebase_is_newer_only_with_all_its_commits) {
  change("other.toml", "merged meanwhile\n");
  git("cherry-pick main..topic");
  delete_branch();
  EXPECT_EQ(descent(), Descent::newer);
  EXPECT_EQ(descent("HEAD~"), Descent::apart);
}

TEST_F(GitSquash, a_branch_may_have_merged_main_and_changed_other_files_since) {
  change("other.toml", "merged meanwhile\n");
  git("checkout topic");
  git("merge --no-edit main");
  apply();
  change("README", "text\n");
  git("checkout main");
  squash();
  delete_branch();
  EXPECT_EQ(descent(), Descent::newer);
}

TEST_F(GitSquash, without_a_usable_record_the_applied_commit_is_needed) {
  squash();
  const std::string good = record_;
  record_ = "";
  EXPECT_EQ(descent(), Descent::newer);
  delete_branch();
  for (const std::string& record : std::vector<std::string>{"", '2' + good.substr(1), good + " x:y",
                                                            "1 0123456789ab" + good.substr(14)}) {
    record_ = record;
    EXPECT_EQ(descent(), Descent::apart) << record;
  }
}

TEST_F(GitSquash, an_old_commit_with_the_same_change_is_not_newer) {
  squash();
  change("kiln.toml", "first\n");
  change("other.toml", "later\n");
  git("checkout -B topic");
  change("kiln.toml", "first\nsecond\nthird\n");
  apply();
  git("checkout main");
  EXPECT_EQ(descent(), Descent::older);
  delete_branch();
  change("other.toml", "diverged\n");
  for (const char* revision : {"HEAD", "HEAD~", "HEAD~2", "HEAD~3", "HEAD~4"})
    EXPECT_EQ(descent(revision), Descent::apart) << revision;
}

TEST_F(GitSquash, included_files_of_any_name_count) {
  git("checkout topic");
  change("nets.conf", "a network\n");
  applied_ = id("HEAD");
  record_ = make_patch_record({files().front(), (folder_ / "nets.conf").string()}, applied_);
  git("checkout main");
  change("kiln.toml", "first\nsecond\nthird\n");
  EXPECT_EQ(descent(), Descent::apart);
}

TEST_F(GitSquash, a_shallow_clone_cannot_tell) {
  squash();
  git("clone --depth 1 file://$PWD shallow");
  EXPECT_EQ(
      descent_from_applied({(folder_ / "shallow/kiln.toml").string()}, id("HEAD"), applied_ + ' ' + record_),
      Descent::unknown);
}

}  // namespace
}  // namespace kiln::config::git_squash_test
