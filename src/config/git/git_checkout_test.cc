#include "config/git/git_checkout.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <string>
#include <vector>

#include "config/git/git_files.h"
#include "config/git/git_for_test.h"
#include "config/include.h"

namespace kiln::config::git_checkout_test {
namespace {

namespace fs = std::filesystem;

class GitCheckout : public GitFolder {
 protected:
  GitCheckout() {
    set_variable("GIT_CONFIG_GLOBAL", (folder_ / "gitconfig").string());
    set_variable("GIT_CONFIG_NOSYSTEM", "1");
    write("repo/kiln.toml", "include = [\"*/*.toml\"]\n");
    write("repo/a/a.toml", "[switches.a]\n");
    write("repo/b/b.toml", "[switches.b]\n");
    git("init repo");
    commit_repo();
  }
  void commit_repo() const {
    git("-C repo add -A");
    git("-C repo commit -m change");
  }
  /// "clean", "dirty", "no commit", or the error.
  std::string state(const std::string& directory = "repo") const {
    const SystemFileIo disk;
    const Checkout checkout(disk);
    Diags diags;
    read_document((folder_ / directory / "kiln.toml").string(), checkout, diags);
    const Result<std::string> revision = checkout.revision();
    if (!revision) return revision.error().text();
    if (revision->empty()) return "no commit";
    return revision->ends_with("-dirty") ? "dirty" : "clean";
  }
  /// The contents of the included files in HEAD, and any errors.
  std::string included_in_head() const {
    const std::string file = (folder_ / "repo/kiln.toml").string();
    Diags diags;
    const Document document = read_document(file, *files_of_commit(file, "HEAD").value().files, diags);
    std::string text;
    for (const auto& [path, source] : document.sources) text += path == file ? "" : source;
    for (const Diag& diag : diags.all()) text += diag.message;
    return text;
  }
  /// Deletes the loose object of a revision.
  void lose_object(const std::string& revision) const {
    git("-C repo rev-parse " + revision + " > id && true");
    const std::string id = SystemFileIo().read((folder_ / "id").string()).value();
    ASSERT_TRUE(fs::remove(folder_ / "repo/.git/objects" / id.substr(0, 2) / id.substr(2, 38)));
  }
  void expect_error(const std::string& part) const {
    const std::string text = state();
    EXPECT_TRUE(text.contains(part)) << text;
  }
};

TEST_F(GitCheckout, refuses_an_included_file_that_is_missing) {
  EXPECT_EQ(state(), "clean");
  fs::remove(folder_ / "repo/b/b.toml");
  expect_error("b/b.toml` is committed and matches the include pattern");
  git("-C repo rm b/b.toml");
  EXPECT_EQ(state(), "dirty");
  write("repo/.git/index", "damaged");
  expect_error("missing from the work tree");
  fs::remove(folder_ / "repo/.git/index");
  expect_error("missing from the work tree");
}

TEST_F(GitCheckout, accepts_a_sparse_checkout_only_with_all_included_files) {
  git("-C repo sparse-checkout set a");
  expect_error("b/b.toml` is committed");
  git("-C repo sparse-checkout set --sparse-index a");
  expect_error("b/b.toml` is committed");
  git("-C repo sparse-checkout add b");
  git("-C repo config core.repositoryformatversion 1");
  EXPECT_EQ(state(), "clean");
}

TEST_F(GitCheckout, sees_edits_that_the_index_hides) {
  for (const std::string flag : {"--assume-unchanged", "--skip-worktree"}) {
    git("-C repo update-index " + flag + " a/a.toml");
    write("repo/a/a.toml", "# " + flag + '\n');
    EXPECT_EQ(state(), "dirty") << flag;
  }
}

TEST_F(GitCheckout, checks_tracked_and_included_files_that_match_gitignore) {
  write("repo/.gitignore", "*\n");
  EXPECT_EQ(state(), "clean");
  write("repo/a/ignored.toml", "[switches.c]\n");
  EXPECT_EQ(state(), "dirty");
}

TEST_F(GitCheckout, follows_the_links_of_the_commit_and_not_those_on_the_disk) {
  write("repo/one.txt", "[switches.one]\n");
  write("repo/two.txt", "[switches.two]\n");
  const fs::path link = folder_ / "repo/a/link.toml";
  fs::create_symlink("../one.txt", link);
  commit_repo();
  EXPECT_EQ(state(), "clean");
  fs::remove(link);
  fs::create_symlink("../two.txt", link);
  EXPECT_EQ(state(), "dirty");
  EXPECT_EQ(included_in_head(), "[switches.a]\n[switches.one]\n[switches.b]\n");
}

TEST_F(GitCheckout, follows_a_linked_directory) {
  write("repo/deep/er/c.toml", "[switches.c]\n");
  fs::create_directory_symlink("deep/er", folder_ / "repo/c");
  commit_repo();
  EXPECT_EQ(state(), "clean");
  EXPECT_EQ(included_in_head(), "[switches.a]\n[switches.b]\n[switches.c]\n");
  fs::create_directory_symlink("repo", folder_ / "alias");
  EXPECT_EQ(state("alias"), "clean");
}

TEST_F(GitCheckout, is_dirty_if_the_main_file_links_out_of_the_repository) {
  fs::rename(folder_ / "repo/kiln.toml", folder_ / "outside.toml");
  fs::create_symlink("../outside.toml", folder_ / "repo/kiln.toml");
  commit_repo();
  EXPECT_EQ(state(), "dirty");
}

TEST_F(GitCheckout, reads_submodules_at_their_recorded_commit) {
  write("library/c.toml", "[switches.c]\n");
  git("init library");
  git("-C library add .");
  git("-C library commit -m first");
  git("-C repo -c protocol.file.allow=always submodule add ../library c");
  commit_repo();
  EXPECT_EQ(state(), "clean");
  write("repo/c/c.toml", "[switches.edited]\n");
  EXPECT_EQ(state(), "dirty");
  EXPECT_EQ(included_in_head(), "[switches.a]\n[switches.b]\n[switches.c]\n");
  const std::string setting = "config --file repo/.git/modules/c/config ";
  git(setting + "core.repositoryformatversion 1");
  git(setting + "extensions.future true");
  expect_error("kiln cannot read the format of the git repository");
  EXPECT_FALSE(state().contains("git submodule update")) << "the submodule is already checked out";
  git(setting + "--unset extensions.future");
  git("-C repo submodule deinit --force c");
  expect_error("git submodule update --init");
  EXPECT_TRUE(included_in_head().contains("git submodule update --init"));
}

TEST_F(GitCheckout, is_clean_in_ordinary_kinds_of_checkout) {
  git("clone -c core.autocrlf=true repo crlf");
  git("-c core.autocrlf=true clone repo crlf-once");
  ASSERT_EQ(SystemFileIo().read((folder_ / "crlf-once/a/a.toml").string()).value(), "[switches.a]\r\n");
  git("clone --depth 1 file://$PWD/repo shallow");
  git("-C repo config uploadpack.allowFilter true");
  git("clone --filter=blob:none file://$PWD/repo partial");
  git("-C partial config extensions.partialClone origin");
  git("clone --separate-git-dir=elsewhere repo separate");
  git("-C repo worktree add ../linked");
  for (const char* directory : {"crlf", "crlf-once", "shallow", "partial", "separate", "linked"})
    EXPECT_EQ(state(directory), "clean") << directory;
}

TEST_F(GitCheckout, uses_the_repository_that_git_dir_names) {
  fs::rename(folder_ / "repo/.git", folder_ / "moved.git");
  EXPECT_EQ(state(), "no commit");
  set_variable("GIT_DIR", (folder_ / "moved.git").string());
  set_variable("GIT_WORK_TREE", (folder_ / "repo").string());
  EXPECT_EQ(state(), "clean");
  set_variable("GIT_DIR", (folder_ / "missing.git").string());
  expect_error("cannot open the git repository");
}

TEST_F(GitCheckout, opens_the_repository_of_another_user_only_if_it_is_declared_safe) {
  if (::chown((folder_ / "repo").c_str(), 65534, 65534) != 0) GTEST_SKIP() << "only root can change an owner";
  expect_error("git config --global --add safe.directory");
  for (const std::string& value : std::vector<std::string>{"*", folder_ / "repo", folder_ / "*"}) {
    write("gitconfig", "[safe]\ndirectory = " + value + '\n');
    EXPECT_EQ(state(), "clean") << value;
  }
  write("gitconfig", "[safe]\ndirectory = *\ndirectory =\n");
  expect_error("it belongs to another user");
  set_variable("GIT_CONFIG_COUNT", "1");
  set_variable("GIT_CONFIG_KEY_0", "safe.directory");
  set_variable("GIT_CONFIG_VALUE_0", "*");
  EXPECT_EQ(state(), "clean");
}

TEST_F(GitCheckout, refuses_a_repository_format_that_it_cannot_read) {
  git("-C repo config core.repositoryformatversion 1");
  git("-C repo config extensions.future true");
  expect_error("extensions.future");
  expect_error("kiln cannot read the format of the git repository");
  git("config --file repo/.git/config --unset extensions.future");
  git("config --file repo/.git/config extensions.refStorage reftable");
  expect_error("it uses the reftable format. Convert it with `git refs migrate --ref-format=files`");
  fs::remove_all(folder_ / "repo/.git");
  git("init --object-format=sha256 repo");
  commit_repo();
  expect_error("kiln cannot read the format of the git repository");
  expect_error("it uses the SHA-256 object format. Keep the configuration in a SHA-1 repository");
}

TEST_F(GitCheckout, refuses_a_damaged_git_directory) {
  fs::remove(folder_ / "repo/.git/HEAD");
  expect_error("cannot open the git repository");
  fs::remove_all(folder_ / "repo/.git");
  write("repo/.git", "gitdir: /nowhere\n");
  expect_error("cannot open the git repository");
}

TEST_F(GitCheckout, refuses_an_unborn_head_unless_the_repository_is_new) {
  fs::remove(folder_ / "repo/.git/refs/heads/main");
  expect_error("cannot read HEAD");
}

TEST_F(GitCheckout, refuses_when_objects_are_lost) {
  lose_object("HEAD:b");
  expect_error("cannot read commit");
  EXPECT_TRUE(included_in_head().contains("cannot read commit"));
  lose_object("HEAD");
  expect_error("cannot read HEAD");
}

}  // namespace
}  // namespace kiln::config::git_checkout_test
