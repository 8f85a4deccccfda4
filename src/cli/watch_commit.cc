#include "cli/watch_commit.h"

#include <filesystem>

#include "config/git_revision.h"

namespace kiln::cli {
namespace {

/// Whoever may write to the northbound may have written `live`.
std::string why_not_held_to(const std::string& live, const std::string& branch, Descent of_branch) {
  if (live.empty()) return "no commit has been applied: `kiln apply` one";
  if (live.ends_with("-dirty"))
    return "what was applied last (" + live + ") is in no commit: commit it, push and apply";
  if (of_branch != Descent::same && of_branch != Descent::newer)
    return "commit " + live + " was applied last, and is not on " + branch +
           ": push it; in a shallow clone, `git fetch --unshallow`";
  return "";
}

}  // namespace

std::optional<Wanted> load_watched(const Desired& checkout, const std::string& live,
                                   const Arguments& arguments, World& world, Screen& screen,
                                   engine::Watched& watched) {
  const engine::Tools tools(checkout);
  const std::string& file = arguments.file;
  const std::string& branch = checkout.watch.branch;
  const std::string folder = std::filesystem::path(file).parent_path() / ".";
  const auto refuse = [&](std::string why) {
    watched.errors.push_back(std::move(why));
    return std::optional<Wanted>();
  };
  // No tags: one that is called like the branch would come before it.
  if (const auto fetched =
          tools.run({"git", "-C", folder, "fetch", "--quiet", "--no-tags"}, "", std::chrono::minutes(2));
      !fetched)
    refuse("git fetch: " + fetched.error().text());
  const auto tip = config::find_commit(file, branch);
  if (!tip)
    return refuse("there is no branch " + branch + ": run it in a clone, or name one as `branch` in [watch]");
  const auto load = [&](const std::string& id) {
    Arguments at = arguments;
    at.revision = id;
    std::optional<Wanted> wanted = load_wanted(at, world, screen);
    if (!wanted) return refuse("commit " + id.substr(0, 12) + " is refused: " + screen.take_error());
    if (wanted->desired.cluster.name != checkout.cluster.name)
      return refuse("commit " + id.substr(0, 12) + " is of another cluster");
    if (config::git_descent(file, id, "HEAD") != Descent::newer)
      wanted->desired.watch = checkout.watch;
    else if (const auto moved = tools.run({"git", "-C", folder, "merge", "--quiet", "--ff-only", id}); !moved)
      return refuse("git merge: " + moved.error().text());
    return wanted;
  };
  const Descent of_branch = live.empty() ? Descent::newer : config::git_descent(file, tip->id, live);
  if (of_branch == Descent::newer && checkout.watch.applies("everything")) {
    if (auto wanted = load(tip->id)) return wanted;
  } else if (of_branch == Descent::newer) {
    watched.notes.push_back("commit " + tip->id.substr(0, 12) + " waits to be applied");
  }
  if (std::string why = why_not_held_to(live, branch, of_branch); !why.empty()) return refuse(std::move(why));
  const auto commit = config::find_commit(file, live);
  if (!commit || live.size() < 12 || !commit->id.starts_with(live))
    return refuse("the northbound names no commit: `kiln apply` one");
  return load(commit->id);
}

}  // namespace kiln::cli
