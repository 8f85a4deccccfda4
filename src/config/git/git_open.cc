#include <git2.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <vector>

#include "base/error.h"
#include "base/number.h"
#include "base/quote.h"
#include "base/text.h"
#include "config/decoding/format.h"
#include "config/git/git_handles.h"

// Finds and opens repositories as git does. The search of libgit2 skips a damaged `.git`, and version 1.5
// understands neither `safe.directory = *` nor the environment variables that configure git.

namespace kiln::config {
namespace {

namespace fs = std::filesystem;

using GitConfig = std::unique_ptr<git_config, GitFreed<git_config_free>>;

constexpr const char* kSafeDirectory = "safe.directory";

std::string git_variable(const std::string& name) {
  const char* value = std::getenv(name.c_str());  // NOLINT(concurrency-mt-unsafe): kiln never sets one.
  return value ? value : "";
}

bool git_variable_is_true(const std::string& name) {
  int value = 0;
  return git_config_parse_bool(&value, git_variable(name).c_str()) == 0 && value != 0;
}

/// The system and user configuration files. A repository cannot declare itself safe.
std::vector<std::string> trusted_config_files() {
  std::vector<std::string> files;
  const auto add = [&](const char* variable, const std::vector<int (*)(git_buf*)>& finders) {
    if (!git_variable(variable).empty()) {
      files.push_back(git_variable(variable));
      return;
    }
    for (const auto find : finders) {
      git_buf path{};
      if (find(&path) == 0) files.emplace_back(path.ptr, path.size);
      git_buf_dispose(&path);
    }
  };
  if (!git_variable_is_true("GIT_CONFIG_NOSYSTEM")) add("GIT_CONFIG_SYSTEM", {git_config_find_system});
  add("GIT_CONFIG_GLOBAL", {git_config_find_xdg, git_config_find_global});
  return files;
}

/// The values of safe.directory, in the order in which git reads them (git-config(1)).
std::vector<std::string> safe_directories() {
  std::vector<std::string> values;
  const auto collect = [](const git_config_entry* entry, void* payload) {
    static_cast<std::vector<std::string>*>(payload)->emplace_back(entry->value ? entry->value : "");
    return 0;
  };
  for (const std::string& file : trusted_config_files()) {
    git_config* opened = nullptr;
    if (git_config_open_ondisk(&opened, file.c_str()) != 0) continue;
    const GitConfig config(opened);
    git_config_get_multivar_foreach(opened, kSafeDirectory, nullptr, collect, &values);
  }
  const std::size_t count = number_in<std::size_t>(git_variable("GIT_CONFIG_COUNT")).value_or(0);
  for (std::size_t at = 0; at < count; ++at) {
    const std::string key = git_variable("GIT_CONFIG_KEY_" + std::to_string(at));
    if (key.empty()) break;
    if (key == kSafeDirectory) values.push_back(git_variable("GIT_CONFIG_VALUE_" + std::to_string(at)));
  }
  return values;
}

bool is_declared_safe(const fs::path& directory) {
  bool safe = false;
  for (std::string value : safe_directories()) {
    if (value.starts_with("~/")) value.replace(0, 1, git_variable("HOME"));
    std::error_code error;
    if (value.empty())
      safe = false;  // An empty value resets the list.
    else if (value.ends_with("/*"))
      safe = safe || directory.string().starts_with(value.substr(0, value.size() - 1));
    else
      safe = safe || value == "*" || (value.starts_with('/') && fs::equivalent(value, directory, error));
  }
  return safe;
}

/// Names the repository format that libgit2's error is about, with one thing to do. Empty for other errors.
std::string unsupported_format(const std::string& reason) {
  if (reason.contains("extensions.objectformat") || reason.contains("unknown object format"))
    return "it uses the SHA-256 object format. Keep the configuration in a SHA-1 repository, created with "
           "`git init --object-format=sha1`";
  if (reason.contains("extensions.refstorage"))
    return "it uses the reftable format. Convert it with `git refs migrate --ref-format=files`, or clone it "
           "with `git clone --ref-format=files`";
  if (reason.contains("unsupported extension") || reason.contains("unsupported repository version"))
    return reason + ". Keep the configuration in a repository of git's default format";
  return "";
}

Result<GitRepository> open_exactly(const fs::path& path, unsigned flags, bool any_owner) {
  // These extensions do not change how objects and references are read (gitrepository-layout(5)).
  std::array<const char*, 4> harmless{"partialclone", "preciousobjects", "relativeworktrees",
                                      "worktreeconfig"};
  git_libgit2_opts(GIT_OPT_SET_EXTENSIONS, harmless.data(), harmless.size());
  git_libgit2_opts(GIT_OPT_SET_OWNER_VALIDATION, any_owner ? 0 : 1);
  git_repository* opened = nullptr;
  const int code =
      git_repository_open_ext(&opened, path.c_str(), flags | GIT_REPOSITORY_OPEN_NO_SEARCH, nullptr);
  if (code == 0) return GitRepository(opened);
  const git_error* last = git_error_last();
  if (const std::string format = unsupported_format(last && last->message ? last->message : "");
      !format.empty())
    return fail(ErrorCode::failed, "kiln cannot read the format of the git repository " +
                                       in_backticks(path.string()) + ": " + format);
  std::string text = git_failure("cannot open the git repository " + in_backticks(path.string())).message();
  // libgit2 1.5 reports only the missing key if safe.directory is not set at all.
  if (code == GIT_EOWNER || text.contains(kSafeDirectory))
    text += "; it belongs to another user. If you trust it, run: git config --global --add safe.directory " +
            quote(path.string());
  return fail(ErrorCode::failed, text);
}

/// The repository that GIT_DIR names, with its work tree if it has one. Git does not check its owner.
Result<GitRepository> open_git_dir(const fs::path& git_dir) {
  KILN_TRY_ASSIGN(GitRepository repository, open_exactly(git_dir, GIT_REPOSITORY_OPEN_BARE, true));
  git_config* opened = nullptr;
  if (git_repository_config_snapshot(&opened, repository.get()) != 0)
    return std::unexpected(git_failure("cannot read the configuration of GIT_DIR"));
  const GitConfig config(opened);
  fs::path work_tree = git_variable("GIT_WORK_TREE");
  if (const char* set = nullptr;
      work_tree.empty() && git_config_get_string(&set, opened, "core.worktree") == 0)
    work_tree = fs::path(git_repository_path(repository.get())) / set;
  if (int bare = 0; work_tree.empty() && git_config_get_bool(&bare, opened, "core.bare") == 0 && bare != 0)
    return repository;
  if (git_repository_set_workdir(repository.get(), work_tree.empty() ? "." : work_tree.c_str(), 0) != 0)
    return std::unexpected(git_failure("cannot use the work tree of GIT_DIR"));
  return repository;
}

/// An empty `.git` directory is not a repository. Anything else of that name is, even if it is damaged.
bool has_dot_git(const fs::path& directory) {
  std::error_code error;
  const fs::file_status status = fs::symlink_status(directory / ".git", error);
  return fs::exists(status) && !(fs::is_directory(status) && fs::is_empty(directory / ".git", error));
}

bool ends_the_search(const fs::path& directory) {
  const fs::path parent = directory.parent_path();
  if (parent == directory) return true;
  struct stat here{};
  struct stat above{};
  if (::stat(directory.c_str(), &here) == 0 && ::stat(parent.c_str(), &above) == 0 &&
      here.st_dev != above.st_dev && !git_variable_is_true("GIT_DISCOVERY_ACROSS_FILESYSTEM"))
    return true;
  return std::ranges::any_of(split(git_variable("GIT_CEILING_DIRECTORIES"), ':'),
                             [&](const std::string& ceiling) {
                               std::error_code error;
                               return ceiling.starts_with('/') && fs::equivalent(ceiling, parent, error);
                             });
}

Result<GitRepository> search_upwards(const fs::path& start) {
  std::error_code error;
  fs::path directory = fs::weakly_canonical(start, error);
  if (error)
    return fail(ErrorCode::failed, "cannot resolve " + in_backticks(start.string()) + ": " + error.message());
  for (;; directory = directory.parent_path()) {
    if (has_dot_git(directory)) return open_work_tree(directory);
    if (ends_the_search(directory)) return GitRepository();
  }
}

}  // namespace

Error git_failure(const std::string& doing) {
  const git_error* last = git_error_last();
  return {ErrorCode::failed,
          doing + ": " + (last && last->message ? last->message : "libgit2 gives no reason")};
}

Result<GitRepository> open_work_tree(const std::string& directory) {
  return open_exactly(directory, 0, is_declared_safe(directory));
}

Result<GitRepository> open_repository(const std::string& file) {
  if (const std::string git_dir = git_variable("GIT_DIR"); !git_dir.empty()) {
    KILN_TRY_ASSIGN(GitRepository named, open_git_dir(git_dir));
    if (name_in_tree(named.get(), file)) return named;
  }
  std::error_code error;
  const fs::path given = fs::absolute(file, error);
  const fs::path real = error ? given : fs::weakly_canonical(given, error);
  if (error) return fail(ErrorCode::failed, "cannot resolve " + in_backticks(file) + ": " + error.message());
  KILN_TRY_ASSIGN(GitRepository found, search_upwards(real.parent_path()));
  if (found || real == given) return found;
  return search_upwards(given.parent_path());  // The file may be a link that leads out of its repository.
}

}  // namespace kiln::config
