#include "config/git/git_revision.h"

#include <algorithm>
#include <filesystem>

#include "base/seams.h"
#include "config/git/git_handles.h"
#include "model/revision.h"

namespace kiln::config {
namespace {

namespace fs = std::filesystem;

std::string without_dirty(const std::string& revision) {
  return is_dirty(revision) ? revision.substr(0, revision.rfind(kDirtySuffix)) : revision;
}

/// Is the file in the tree as it is on the disk?
bool is_in(const GitTree& tree, git_repository* repository, const std::string& file) {
  const auto inside = name_in_tree(repository, file);
  git_tree_entry* found = nullptr;
  if (!inside || git_tree_entry_bypath(&found, tree.get(), inside->c_str()) != 0) return false;
  const GitTreeEntry entry(found);
  git_oid now{};  // with the filters of .gitattributes, as git sees it
  if (git_repository_hashfile(&now, repository, inside->c_str(), GIT_OBJECT_BLOB, nullptr) != 0) return false;
  return git_oid_equal(&now, git_tree_entry_id(entry.get())) != 0;
}

}  // namespace

GitRepository repository_around(const std::string& file) {
  Result<GitRepository> opened = open_repository(file);
  return opened ? std::move(*opened) : nullptr;
}

GitCommit commit_called(git_repository* repository, const std::string& word) {
  // Whoever may push a tag could call it like the id of another commit.
  if (git_oid id{}; word.size() >= 12 && git_oid_fromstrn(&id, word.data(), word.size()) == 0) {
    git_commit* commit = nullptr;
    return git_commit_lookup_prefix(&commit, repository, &id, word.size()) == 0 ? GitCommit(commit) : nullptr;
  }
  // git_revparse_single() of libgit2 1.5 leaks memory if HEAD is unborn or its commit is lost.
  if (word == "HEAD") {
    git_oid id{};
    git_commit* commit = nullptr;
    const bool found = git_reference_name_to_id(&id, repository, "HEAD") == 0 &&
                       git_commit_lookup(&commit, repository, &id) == 0;
    return found ? GitCommit(commit) : nullptr;
  }
  git_object* found = nullptr;
  if (git_revparse_single(&found, repository, (word + "^{commit}").c_str()) != 0) return nullptr;
  return GitCommit(reinterpret_cast<git_commit*>(found));
}

GitTree tree_of(const GitCommit& commit) {
  git_tree* root = nullptr;
  return commit && git_commit_tree(&root, commit.get()) == 0 ? GitTree(root) : nullptr;
}

std::string id_of(const GitCommit& commit) {
  char text[13] = {};  // and the zero at its end
  return git_oid_tostr(text, sizeof text, git_commit_id(commit.get()));
}

std::optional<std::string> name_in_tree(git_repository* repository, const std::string& file) {
  const char* folder = git_repository_workdir(repository);
  if (!folder) return std::nullopt;
  std::error_code error;
  const fs::path root = fs::canonical(folder, error);
  if (error) return std::nullopt;
  const fs::path real = fs::weakly_canonical(fs::absolute(file, error), error);
  if (error) return std::nullopt;
  std::string inside = real.lexically_relative(root).string();
  while (inside.ends_with('/')) inside.pop_back();
  if (inside == ".." || inside.starts_with("../")) return std::nullopt;
  return inside == "." ? "" : inside;
}

Descent git_descent(const std::string& file, const std::string& ours, const std::string& theirs) {
  const GitLibrary library;
  const GitRepository repository = repository_around(file);
  if (!repository) return Descent::unknown;
  const GitCommit mine = commit_called(repository.get(), without_dirty(ours));
  const GitCommit other = commit_called(repository.get(), without_dirty(theirs));
  if (!mine || !other) return Descent::unknown;
  const git_oid* const a = git_commit_id(mine.get());
  const git_oid* const b = git_commit_id(other.get());
  if (git_oid_equal(a, b) != 0) return Descent::same;
  const int newer = git_graph_descendant_of(repository.get(), a, b);
  const int older = git_graph_descendant_of(repository.get(), b, a);
  if (newer == 1) return Descent::newer;
  if (older == 1) return Descent::older;
  // A shallow clone ends before they meet.
  const bool whole = newer == 0 && older == 0 && git_repository_is_shallow(repository.get()) == 0;
  return whole ? Descent::apart : Descent::unknown;
}

std::optional<Commit> find_commit(const std::string& file, const std::string& word) {
  const GitLibrary library;
  const GitRepository repository = repository_around(file);
  const GitCommit found = repository ? commit_called(repository.get(), word) : nullptr;
  if (!found) return std::nullopt;
  git_oid id = *git_commit_id(found.get());
  Commit commit{git_oid_tostr_s(&id), {}, {}};
  git_buf signature{};
  git_buf text{};
  if (git_commit_extract_signature(&signature, &text, repository.get(), &id, nullptr) == 0) {
    commit.signature.assign(signature.ptr, signature.size);
    commit.signed_text.assign(text.ptr, text.size);
  }
  git_buf_dispose(&signature);
  git_buf_dispose(&text);
  return commit;
}

std::string who_wrote(const std::string& file, int line, const std::string& revision) {
  constexpr const char* kNoHistory = "this git clone does not have the history of this configuration file";
  const GitLibrary library;
  const GitRepository repository = repository_around(file);
  const GitCommit newest = repository ? commit_called(repository.get(), without_dirty(revision)) : nullptr;
  const auto inside = newest ? name_in_tree(repository.get(), file) : std::nullopt;
  if (!inside || git_repository_is_shallow(repository.get()) != 0) return kNoHistory;
  if (is_dirty(revision) && !is_in(tree_of(newest), repository.get(), file))
    return "no commit is shown, because this configuration file has uncommitted changes";
  git_blame_options options{};
  git_blame_options_init(&options, GIT_BLAME_OPTIONS_VERSION);
  options.newest_commit = *git_commit_id(newest.get());
  git_blame* made = nullptr;
  if (git_blame_file(&made, repository.get(), inside->c_str(), &options) != 0) return kNoHistory;
  const std::unique_ptr<git_blame, GitFreed<git_blame_free>> blame(made);
  const git_blame_hunk* hunk = git_blame_get_hunk_byline(made, static_cast<std::size_t>(line));
  const GitCommit commit =
      hunk ? commit_called(repository.get(), git_oid_tostr_s(&hunk->final_commit_id)) : nullptr;
  if (!commit) return kNoHistory;
  const git_signature* author = git_commit_author(commit.get());
  const char* summary = git_commit_summary(commit.get());
  const std::chrono::seconds when(std::clamp<git_time_t>(author->when.time, 0, 9'000'000'000));
  return "commit " + id_of(commit) + ", " + author->name + ", " + format_utc(TimePoint(when)).substr(0, 10) +
         ": " + (summary ? summary : "");
}

}  // namespace kiln::config
