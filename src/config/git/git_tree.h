#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "base/error.h"
#include "config/git/git_handles.h"

namespace kiln::config {

/// Resolves paths of the local machine in a commit, as a complete checkout of that commit would. It follows
/// the symbolic links and submodules of the commit, never those of the work tree.
///
/// `not_found` means that the commit has no such path, and `denied` that the path is outside the repository.
/// Any other error means that the repository could not be read.
class CommitTree {
 public:
  struct Entry {
    git_repository* repository;  ///< The submodule, for an entry in one.
    git_oid id;
    git_filemode_t mode;
    std::string name;  ///< The path in `repository`.
  };

  /// `repository` must outlive the tree.
  CommitTree(git_repository* repository, const GitCommit& commit);

  Result<Entry> find(const std::string& path);
  Result<std::string> read(const std::string& path);
  /// The matches of a glob(7) pattern, by their paths as the pattern spells them.
  Result<std::map<std::string, Entry>> match(const std::string& pattern);

 private:
  /// The entries from the root to the current one.
  using Trail = std::vector<Entry>;

  Result<Trail> resolve(const std::filesystem::path& path, int links);
  Result<Trail> descend(Trail trail, const std::filesystem::path& relative, int links);
  Result<Entry> enter_submodule(const Entry& link);
  Result<const git_tree*> open_tree(const Entry& directory);
  Result<> add_matches(const Trail& trail, const std::string& prefix, const std::string& pattern,
                       std::map<std::string, Entry>& found);

  std::string commit_;
  std::filesystem::path work_tree_;
  Entry root_;
  std::map<std::string, GitRepository> submodules_;
  /// By id. libgit2 does not cache large trees, and would parse one again for each of its files.
  std::map<std::string, GitTree> trees_;
};

}  // namespace kiln::config
