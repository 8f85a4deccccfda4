#include "config/git/git_tree.h"

#include <fnmatch.h>
#include <git2.h>

#include <cstddef>
#include <system_error>
#include <utility>

#include "config/decoding/format.h"

namespace kiln::config {
namespace {

namespace fs = std::filesystem;

/// The limit of Linux (path_resolution(7)).
constexpr int kMostSymbolicLinks = 40;
constexpr const char* kGlobCharacters = "*?[\\";

CommitTree::Entry child_entry(const CommitTree::Entry& directory, const git_tree_entry* entry) {
  return {directory.repository, *git_tree_entry_id(entry), git_tree_entry_filemode(entry),
          (fs::path(directory.name) / git_tree_entry_name(entry)).string()};
}

Result<std::string> read_blob(const CommitTree::Entry& entry) {
  git_blob* opened = nullptr;
  if (git_blob_lookup(&opened, entry.repository, &entry.id) != 0)
    return std::unexpected(git_failure("cannot read " + in_backticks(entry.name) + " from git"));
  const GitBlob blob(opened);
  return std::string(static_cast<const char*>(git_blob_rawcontent(opened)),
                     static_cast<std::size_t>(git_blob_rawsize(opened)));
}

bool is_at_or_below(const fs::path& path, const fs::path& root) {
  return (path / "").native().starts_with((root / "").native());
}

}  // namespace

CommitTree::CommitTree(git_repository* repository, const GitCommit& commit)
    : commit_(id_of(commit)), root_{repository, *git_commit_tree_id(commit.get()), GIT_FILEMODE_TREE, ""} {
  std::error_code error;
  if (const char* directory = git_repository_workdir(repository))
    work_tree_ = fs::canonical(directory, error);
}

Result<CommitTree::Entry> CommitTree::find(const std::string& path) {
  Result<Trail> trail = resolve(path, 0);
  if (trail) return std::move(trail->back());
  if (trail.error().code() != ErrorCode::not_found) return std::unexpected(trail.error());
  return fail(ErrorCode::not_found, in_backticks(path) + " is not in commit " + commit_);
}

Result<std::string> CommitTree::read(const std::string& path) {
  KILN_TRY_ASSIGN(const Entry entry, find(path));
  if (entry.mode == GIT_FILEMODE_TREE)
    return fail(ErrorCode::failed, in_backticks(path) + " is a directory in commit " + commit_);
  return read_blob(entry);
}

Result<std::map<std::string, CommitTree::Entry>> CommitTree::match(const std::string& pattern) {
  const std::size_t slash = pattern.rfind('/', pattern.find_first_of(kGlobCharacters));
  const std::string prefix = slash == std::string::npos ? "" : pattern.substr(0, slash + 1);
  std::map<std::string, Entry> found;
  const Result<Trail> start = resolve(prefix.empty() ? "." : prefix, 0);
  if (start)
    KILN_TRY(add_matches(*start, prefix, pattern.substr(prefix.size()), found));
  else if (start.error().code() != ErrorCode::not_found)
    return std::unexpected(start.error());
  return found;
}

Result<CommitTree::Trail> CommitTree::resolve(const fs::path& path, int links) {
  std::error_code error;
  const fs::path whole = fs::absolute(path, error).lexically_normal();
  // Links on the disk are followed until the path enters the work tree.
  fs::path outer;
  for (const fs::path& part : whole) {
    outer /= part;
    const fs::path real = is_at_or_below(work_tree_, outer) ? outer : fs::weakly_canonical(outer, error);
    if (!work_tree_.empty() && is_at_or_below(real, work_tree_))
      return descend({root_}, real.lexically_relative(work_tree_) / whole.lexically_relative(outer), links);
  }
  return fail(ErrorCode::denied, in_backticks(path.string()) + " is outside the git repository");
}

Result<CommitTree::Trail> CommitTree::descend(Trail trail, const fs::path& relative, int links) {
  for (const fs::path& part : relative) {
    if (part.empty() || part == ".") continue;
    if (part == "..") {
      trail.pop_back();
      if (trail.empty())
        return fail(ErrorCode::denied, in_backticks(relative.string()) + " is outside the git repository");
      continue;
    }
    KILN_TRY_ASSIGN(const git_tree* tree, open_tree(trail.back()));
    const git_tree_entry* found = tree ? git_tree_entry_byname(tree, part.c_str()) : nullptr;
    if (!found) return fail(ErrorCode::not_found, "");
    Entry entry = child_entry(trail.back(), found);
    if (entry.mode == GIT_FILEMODE_COMMIT) {
      KILN_TRY_ASSIGN(entry, enter_submodule(entry));
    }
    if (entry.mode != GIT_FILEMODE_LINK) {
      trail.push_back(std::move(entry));
      continue;
    }
    if (++links > kMostSymbolicLinks)
      return fail(ErrorCode::failed,
                  in_backticks(entry.name) + " is a symbolic link loop in commit " + commit_);
    KILN_TRY_ASSIGN(const fs::path target, read_blob(entry));
    KILN_TRY_ASSIGN(trail, target.is_absolute() ? resolve(target, links) : descend(trail, target, links));
  }
  return trail;
}

Result<CommitTree::Entry> CommitTree::enter_submodule(const Entry& link) {
  const char* work_tree = git_repository_workdir(link.repository);
  const std::string directory = (work_tree ? work_tree : "") + link.name;
  const std::string advice = "run `git submodule update --init` for " + in_backticks(link.name);
  GitRepository& submodule = submodules_[directory];
  if (!submodule) {
    Result<GitRepository> opened = open_work_tree(directory);
    std::error_code error;
    if (!opened && fs::exists(directory + "/.git", error)) return std::unexpected(opened.error());
    if (!opened) return fail(ErrorCode::failed, opened.error().text() + "; " + advice);
    submodule = std::move(*opened);
  }
  git_commit* found = nullptr;
  if (git_commit_lookup(&found, submodule.get(), &link.id) != 0)
    return fail(ErrorCode::failed, git_failure("cannot read a submodule").text() + "; " + advice);
  const GitCommit commit(found);
  return Entry{submodule.get(), *git_commit_tree_id(found), GIT_FILEMODE_TREE, ""};
}

/// Null if the entry is not a directory.
Result<const git_tree*> CommitTree::open_tree(const Entry& directory) {
  if (directory.mode != GIT_FILEMODE_TREE) return nullptr;
  GitTree& tree = trees_[git_oid_tostr_s(&directory.id)];
  if (tree) return tree.get();
  git_tree* opened = nullptr;
  if (git_tree_lookup(&opened, directory.repository, &directory.id) != 0)
    return std::unexpected(git_failure("cannot read commit " + commit_));
  tree.reset(opened);
  return opened;
}

Result<> CommitTree::add_matches(const Trail& trail, const std::string& prefix, const std::string& pattern,
                                 std::map<std::string, Entry>& found) {
  KILN_TRY_ASSIGN(const git_tree* tree, open_tree(trail.back()));
  const std::size_t slash = pattern.find('/');
  const std::string first = pattern.substr(0, slash);
  for (std::size_t at = 0; tree && at < git_tree_entrycount(tree); ++at) {
    const git_tree_entry* entry = git_tree_entry_byindex(tree, at);
    const char* name = git_tree_entry_name(entry);
    if (::fnmatch(first.c_str(), name, FNM_PERIOD) != 0) continue;
    if (slash == std::string::npos) {
      found.emplace(prefix + name, child_entry(trail.back(), entry));
      continue;
    }
    const Result<Trail> below = descend(trail, name, 0);
    if (below)
      KILN_TRY(add_matches(*below, prefix + name + '/', pattern.substr(slash + 1), found));
    else if (below.error().code() != ErrorCode::not_found)
      return std::unexpected(below.error());
  }
  return {};
}

}  // namespace kiln::config
