#include "engine/watch/commit.h"

#include <filesystem>

#include "config/git/git_revision.h"
#include "config/git/git_squash.h"
#include "engine/safety/signature.h"
#include "model/revision.h"

namespace kiln::engine {
namespace {

/// Whoever may write to the northbound may have written `live`.
std::string why_not_held_to(const std::string& live, const std::string& branch, Descent of_branch) {
  if (live.empty()) return "no commit has been applied yet: run `kiln apply` from a clean commit";
  if (is_dirty(live))
    return "the last applied configuration (" + live +
           ") had uncommitted changes: commit, push and apply them";
  if (of_branch != Descent::same && of_branch != Descent::newer)
    return "the last applied commit " + live + " is not on " + branch +
           ": push it, or apply the branch; in a shallow clone, run `git fetch --unshallow`";
  return "";
}

/// The watcher's own.
class Clone {
 public:
  Clone(const Desired& checkout, const Watcher& watcher)
      : checkout_(checkout), watcher_(watcher), tools_(checkout) {}

  /// No tags: one that is called like the branch would come before it.
  Result<> fetch() const { return git({"fetch", "--quiet", "--no-tags"}); }

  /// A later commit is checked out first, for what its files refer to; and left again where they are not
  /// valid.
  Result<RunInput> load(const std::string& id, int defaults_version) const {
    const auto head = config::find_commit(watcher_.file, "HEAD");
    const Descent descent = head ? config::git_descent(watcher_.file, id, head->id) : Descent::unknown;
    // It would keep its signers and its [watch] for ever.
    if (descent == Descent::apart || descent == Descent::unknown)
      return fail(ErrorCode::failed,
                  "this clone cannot be updated because it is shallow or the history was rewritten: clone "
                  "the repository again");
    const bool is_later = descent == Descent::newer;
    if (is_later) KILN_TRY(move_to(id));
    Result<RunInput> wanted = watcher_.load(id, defaults_version);
    if (wanted && wanted->cluster.name == checkout_.cluster.name) {
      if (!is_later) {
        wanted->watch = checkout_.watch;
        wanted->notify = checkout_.notify;
      }
      return wanted;
    }
    if (is_later) KILN_TRY(git({"reset", "--quiet", "--keep", head->id}));
    return fail(ErrorCode::failed, wanted ? "it configures a different cluster" : wanted.error().text());
  }

 private:
  Result<> move_to(const std::string& id) const {
    Desired later = checkout_;
    later.revision = id.substr(0, 12);
    for (const GitSpec& signers : {checkout_.git, GitSpec{watcher_.allowed_signers, {}, {}}})
      if (const Result<> good = check_signature(later, signers); !good)
        return fail(ErrorCode::denied,
                    good.error().text() +
                        "; check who created this commit before you run `git pull` in this clone: after the "
                        "pull, kiln would trust the commit and the signers it lists");
    const std::vector<std::string> merge{"merge", "--quiet", "--ff-only", id};
    if (git(merge)) return {};
    // It may have been renewed here; the hosts have that one, too.
    static_cast<void>(git({"checkout", "--quiet", "--", checkout_.ca.dir + "/ca.pem"}));
    return git(merge);
  }

  Result<> git(std::vector<std::string> words) const {
    const std::string doing = "git " + words.front();
    words.insert(words.begin(), {"git", "-C", std::filesystem::path(watcher_.file).parent_path() / "."});
    const Result<std::string> done = tools_.run(words, "", std::chrono::minutes(2));
    return done ? Result<>() : fail(done.error(), doing);
  }

  const Desired& checkout_;
  const Watcher& watcher_;
  const Tools tools_;
};

}  // namespace

std::optional<RunInput> load_watched(const Desired& checkout, const std::string& live,
                                     const std::string& patches, int applied_defaults,
                                     const BarredCommits& barred, const Watcher& watcher, Watched& watched) {
  const Clone clone(checkout, watcher);
  const std::string& file = watcher.file;
  const std::string& branch = checkout.watch.branch;
  const auto refuse = [&](std::string why) {
    watched.errors.push_back(std::move(why));
    return std::optional<RunInput>();
  };
  const auto load = [&](const std::string& id, int defaults_version) {
    Result<RunInput> wanted = clone.load(id, defaults_version);
    if (wanted && wanted->newest_default > defaults_version)
      watched.notes.emplace_back(
          "this version of kiln has new defaults for the logical networks: review them with `kiln plan`, "
          "then run "
          "`kiln apply`");
    return wanted ? std::move(*wanted)
                  : refuse("commit " + id.substr(0, 12) + " is refused: " + wanted.error().text());
  };
  if (const Result<> fetched = clone.fetch(); !fetched) watched.errors.push_back(fetched.error().text());
  const auto tip = config::find_commit(file, branch);
  if (!tip)
    return refuse("there is no branch " + branch +
                  ": run `kiln watch` in a git clone, or set `branch` in [watch]");
  if (const auto remote = config::find_commit(file, "origin/" + branch);
      remote && config::git_descent(file, remote->id, tip->id) == Descent::newer)
    watched.notes.push_back("the local branch " + branch +
                            " is behind its remote: set `branch` in [watch] to \"origin/" + branch + '"');
  const Descent of_branch = live.empty() ? Descent::newer : config::git_descent(file, tip->id, live);
  // After a squash merge the branch may be applied, but `live` is not on it and must not be used.
  const bool branch_is_newer =
      of_branch == Descent::newer ||
      config::descent_from_applied(checkout.files, tip->id, live + ' ' + patches) == Descent::newer;
  if (const auto bar = barred.find(tip->id.substr(0, 12)); branch_is_newer && bar != barred.end()) {
    watched.errors.push_back("commit " + bar->first + " is not applied again: " + bar->second +
                             "; push a correction, or run `kiln apply`");
  } else if (branch_is_newer && checkout.watch.applies("everything")) {
    if (auto wanted = load(tip->id, kCurrentDefaults)) return wanted;
  } else if (branch_is_newer) {
    watched.notes.push_back("commit " + tip->id.substr(0, 12) + " is waiting to be applied");
  }
  if (std::string why = why_not_held_to(live, branch, of_branch); !why.empty()) return refuse(std::move(why));
  const auto commit = config::find_commit(file, live);
  if (!commit || live.size() < 12 || !commit->id.starts_with(live))
    return refuse("the northbound database records no valid commit: run `kiln apply` from a clean commit");
  return load(commit->id, applied_defaults);
}

}  // namespace kiln::engine
