#include "config/git/git_files.h"

#include <map>
#include <vector>

#include "config/git/git_handles.h"
#include "config/git/git_tree.h"
#include "config/source_files.h"

namespace kiln::config {
namespace {

class CommitFiles : public ReadOnlyFiles {
 public:
  CommitFiles(GitRepository repository, const GitCommit& commit)
      : repository_(std::move(repository)), tree_(repository_.get(), commit) {}

  Result<std::string> read(const std::string& path) const override {
    if (const auto failed = failed_.find(path); failed != failed_.end())
      return std::unexpected(failed->second);
    Result<std::string> text = tree_.read(path);
    if (text || text.error().code() != ErrorCode::denied) return text;
    return fail(ErrorCode::not_found, text.error().text());
  }

  /// A pattern that cannot be evaluated matches itself, and reading that path reports the error.
  std::vector<std::string> match(const std::string& pattern) const override {
    const auto found = tree_.match(pattern);
    if (!found) {
      failed_.insert_or_assign(pattern, found.error());
      return {pattern};
    }
    std::vector<std::string> paths;
    for (const auto& [path, entry] : *found) paths.push_back(path);
    return paths;
  }

 private:
  GitLibrary library_;  // ends after what it gave out
  GitRepository repository_;
  mutable CommitTree tree_;
  mutable std::map<std::string, Error> failed_;
};

}  // namespace

Result<FilesOfCommit> files_of_commit(const std::string& file, const std::string& revision) {
  const GitLibrary library;
  KILN_TRY_ASSIGN(GitRepository repository, open_repository(file));
  if (!repository) return fail(ErrorCode::not_found, '`' + file + "` is not in a git repository");
  const GitCommit commit = commit_called(repository.get(), revision);
  if (!commit) {
    const Error error =
        git_failure("there is no commit `" + revision + "` in the git repository of `" + file + '`');
    const bool damaged = revision == "HEAD" && git_repository_head_unborn(repository.get()) != 1;
    return fail(damaged ? ErrorCode::failed : ErrorCode::not_found, error.text());
  }
  return FilesOfCommit{id_of(commit), std::make_unique<CommitFiles>(std::move(repository), commit)};
}

}  // namespace kiln::config
