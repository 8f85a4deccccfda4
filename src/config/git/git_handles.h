#pragma once

#include <git2.h>

#include <memory>
#include <optional>
#include <string>

#include "base/error.h"

/// What libgit2 gives out, freed in the end.

namespace kiln::config {

/// It counts how often it is needed.
class GitLibrary {
 public:
  GitLibrary() { git_libgit2_init(); }
  ~GitLibrary() { git_libgit2_shutdown(); }
  GitLibrary(const GitLibrary&) = delete;
  GitLibrary& operator=(const GitLibrary&) = delete;
};

template <auto kFree>
struct GitFreed {
  template <typename T>
  void operator()(T* object) const {
    kFree(object);
  }
};
using GitRepository = std::unique_ptr<git_repository, GitFreed<git_repository_free>>;
using GitCommit = std::unique_ptr<git_commit, GitFreed<git_commit_free>>;
using GitTree = std::unique_ptr<git_tree, GitFreed<git_tree_free>>;
using GitTreeEntry = std::unique_ptr<git_tree_entry, GitFreed<git_tree_entry_free>>;
using GitBlob = std::unique_ptr<git_blob, GitFreed<git_blob_free>>;

/// An error that ends with libgit2's reason for the last failed call.
Error git_failure(const std::string& doing);

/// Opens the repository that git would use for a file, which need not exist. It is null outside any
/// repository. A repository that exists but cannot be opened is an error.
Result<GitRepository> open_repository(const std::string& file);
/// Opens the repository whose work tree is exactly this directory.
Result<GitRepository> open_work_tree(const std::string& directory);
/// Like open_repository(), but null after an error too. Callers must treat null as "unknown".
GitRepository repository_around(const std::string& file);
/// What a word such as HEAD, a branch, a tag or a commit's id means (gitrevisions(7)); null if nothing.
GitCommit commit_called(git_repository* repository, const std::string& word);
GitTree tree_of(const GitCommit& commit);
/// The first 12 digits of its id: enough for any repository, and short enough to be read.
std::string id_of(const GitCommit& commit);
/// The file's name in trees, "" for the folder of all; nothing if it is outside of that.
std::optional<std::string> name_in_tree(git_repository* repository, const std::string& file);

}  // namespace kiln::config
