#include "config/git/git_checkout.h"

#include <git2.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <system_error>

#include "config/decoding/format.h"
#include "config/git/git_handles.h"
#include "config/git/git_tree.h"
#include "model/revision.h"

namespace kiln::config {
namespace {

/// An unborn HEAD is normal in a new repository. Elsewhere it means an orphan branch or a lost reference.
bool is_new_repository(git_repository* repository) {
  if (git_repository_head_unborn(repository) != 1 || git_reference_has_log(repository, "HEAD") != 0)
    return false;
  const auto stop = [](const char* /*name*/, void* /*payload*/) { return 1; };
  return git_reference_foreach_name(repository, stop, nullptr) == 0;
}

bool git_ignores(git_repository* repository, const std::string& file) {
  const auto name = name_in_tree(repository, file);
  int ignored = 0;
  return name && git_ignore_path_is_ignored(&ignored, repository, name->c_str()) == 0 && ignored != 0;
}

bool is_not_in_commit(const Error& error) {
  return error.code() == ErrorCode::not_found || error.code() == ErrorCode::denied;
}

bool hashes_to(std::string_view text, const git_oid& id) {
  git_oid hash{};
  return git_odb_hash(&hash, text.data(), text.size(), GIT_OBJECT_BLOB) == 0 &&
         git_oid_equal(&hash, &id) != 0;
}

bool has_committed_content(const CommitTree::Entry& entry, const std::string& path, const std::string& text) {
  if (hashes_to(text, entry.id)) return true;
  // The setting that made git write CRLF may no longer be visible, and TOML reads both endings alike.
  std::string with_lf;
  for (std::size_t at = 0; at < text.size(); ++at)
    if (text.compare(at, 2, "\r\n") != 0) with_lf += text[at];
  if (hashes_to(with_lf, entry.id)) return true;
  git_oid filtered{};  // With the filters of .gitattributes, such as `ident`.
  return name_in_tree(entry.repository, path) == entry.name &&
         git_repository_hashfile(&filtered, entry.repository, entry.name.c_str(), GIT_OBJECT_BLOB, nullptr) ==
             0 &&
         git_oid_equal(&filtered, &entry.id) != 0;
}

/// What the index says about a committed file.
enum class IndexState : std::uint8_t {
  checked_out,
  deleted,  ///< by `git rm` or `git mv`
  unknown,  ///< a sparse checkout omits the file, or the index is missing or unreadable
};

IndexState index_state(const CommitTree::Entry& entry) {
  git_index* opened = nullptr;
  if (git_repository_index(&opened, entry.repository) != 0) return IndexState::unknown;
  const std::unique_ptr<git_index, GitFreed<git_index_free>> index(opened);
  std::size_t position = 0;
  if (git_index_find(&position, opened, entry.name.c_str()) != 0)
    return git_index_entrycount(opened) > 0 ? IndexState::deleted : IndexState::unknown;
  const bool is_omitted =
      (git_index_get_byindex(opened, position)->flags_extended & GIT_INDEX_ENTRY_SKIP_WORKTREE) != 0;
  return is_omitted ? IndexState::unknown : IndexState::checked_out;
}

/// Whether the work tree has every file that the patterns match in the commit. An omitted file is reported in
/// preference to one that was deleted by hand, because only the former stops a plan.
Result<bool> has_all_matches(CommitTree& tree,
                             const std::map<std::string, std::vector<std::string>>& matches) {
  Result<bool> all = true;
  for (const auto& [pattern, on_disk] : matches) {
    const auto committed = tree.match(pattern);
    if (!committed && committed.error().code() != ErrorCode::denied)
      return std::unexpected(committed.error());
    if (!committed) {
      if (all && !on_disk.empty()) all = false;
      continue;
    }
    const std::set<std::string_view> present(on_disk.begin(), on_disk.end());
    for (const auto& [path, entry] : *committed) {
      if (present.contains(path)) continue;
      const std::string problem =
          in_backticks(path) + " is committed and matches the include pattern " + in_backticks(pattern) +
          ", but it is missing from the work tree: restore it with `git restore` or `git "
          "sparse-checkout add`, or delete it with `git rm` and commit";
      const IndexState state = index_state(entry);
      if (state == IndexState::unknown) return fail(ErrorCode::precondition, problem);
      if (all) all = state == IndexState::deleted ? Result<bool>(false) : fail(ErrorCode::failed, problem);
    }
  }
  return all;
}

}  // namespace

Result<std::string> Checkout::read(const std::string& path) const {
  return read_start(path, std::string::npos, Takes::anything);
}

Result<std::string> Checkout::read_start(const std::string& path, std::size_t most, Takes takes) const {
  Result<std::string> text = disk_.read_start(path, most, takes);
  if (text) texts_.emplace_back(path, *text);
  return text;
}

std::vector<std::string> Checkout::match(const std::string& pattern) const {
  return matches_[pattern] = disk_.match(pattern);
}

Result<std::string> Checkout::revision() const {
  std::error_code error;
  if (texts_.empty() || !std::filesystem::is_regular_file(texts_.front().first, error)) return "";
  const std::string& main_file = texts_.front().first;
  const GitLibrary library;
  KILN_TRY_ASSIGN(const GitRepository repository, open_repository(main_file));
  if (!repository || is_new_repository(repository.get())) return "";
  const GitCommit head = commit_called(repository.get(), "HEAD");
  if (!head)
    return std::unexpected(
        git_failure("cannot read HEAD of the git repository of " + in_backticks(main_file)));
  CommitTree tree(repository.get(), head);
  bool clean = true;
  for (const auto& [path, text] : texts_) {
    const Result<CommitTree::Entry> entry = tree.find(path);
    if (!entry && !is_not_in_commit(entry.error())) return std::unexpected(entry.error());
    if (!entry && path == main_file && git_ignores(repository.get(), path)) return "";
    clean = clean && entry && has_committed_content(*entry, path, text);
  }
  KILN_TRY_ASSIGN(const bool all, has_all_matches(tree, matches_));
  return id_of(head) + (clean && all ? "" : kDirtySuffix);
}

}  // namespace kiln::config
