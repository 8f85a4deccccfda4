#include "config/git/git_squash.h"

#include <git2.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <set>
#include <utility>

#include "base/number.h"
#include "base/text.h"
#include "config/git/git_handles.h"
#include "config/git/git_revision.h"

namespace kiln::config {
namespace {

constexpr const char* kPatchRecordVersion = "1";
constexpr std::size_t kMostRecordedAncestors = 32;
/// Only this many commits after the histories diverged are searched for the merge.
constexpr std::size_t kMostMergeCandidates = 1000;

/// The changes from one ancestor to the applied commit.
struct AncestorPatch {
  std::string ancestor;
  unsigned distance = 1;  ///< In commits.
  bool toml_only = false;
  std::string id;
};

std::string commit_of_revision(const std::string& revision) {
  return revision.substr(0, revision.find('-'));
}

/// Empty if there is no difference, or if it cannot be read.
std::string patch_id_between(const GitCommit& from, const GitCommit& to, bool toml_only) {
  const GitTree before = tree_of(from);
  const GitTree after = tree_of(to);
  if (!before || !after) return "";
  std::string pattern = "*.toml";
  char* patterns = pattern.data();
  git_diff_options options{};
  git_diff_options_init(&options, GIT_DIFF_OPTIONS_VERSION);
  options.flags = GIT_DIFF_FORCE_TEXT;
  if (toml_only) options.pathspec = {&patterns, 1};
  git_diff* made = nullptr;
  if (git_diff_tree_to_tree(&made, git_commit_owner(to.get()), before.get(), after.get(), &options) != 0)
    return "";
  const std::unique_ptr<git_diff, GitFreed<git_diff_free>> diff(made);
  git_oid id{};
  if (git_diff_num_deltas(made) == 0 || git_diff_patchid(&id, made, nullptr) != 0) return "";
  return std::string(git_oid_tostr_s(&id)).substr(0, 16);
}

/// The nearest ancestors first. An ancestor without a difference is listed too, with an empty id.
std::vector<AncestorPatch> patches_of(GitCommit commit, const std::vector<std::string>& files) {
  const bool all_toml =
      std::ranges::all_of(files, [](const std::string& file) { return file.ends_with(".toml"); });
  std::vector<AncestorPatch> patches;
  std::set<std::string> seen;
  std::vector<std::pair<GitCommit, unsigned>> queue;
  queue.emplace_back(std::move(commit), 0);
  for (std::size_t at = 0; at < queue.size(); ++at) {
    const git_commit* child = queue[at].first.get();
    for (unsigned n = 0; n < git_commit_parentcount(child) && patches.size() < kMostRecordedAncestors; ++n) {
      git_commit* found = nullptr;
      if (git_commit_parent(&found, child, n) != 0) continue;  // A shallow clone ends here.
      GitCommit parent(found);
      if (!seen.insert(id_of(parent)).second) continue;
      const GitCommit& applied = queue.front().first;
      std::string id = all_toml ? patch_id_between(parent, applied, true) : "";
      const bool toml_only = !id.empty();
      if (!toml_only) id = patch_id_between(parent, applied, false);
      patches.push_back({id_of(parent), queue[at].second + 1, toml_only, std::move(id)});
      queue.emplace_back(std::move(parent), patches.back().distance);
    }
  }
  return patches;
}

/// Nothing if the record is malformed, has another version, or describes another commit.
std::vector<AncestorPatch> parse_patch_record(const std::string& record, const std::string& commit) {
  const std::vector<std::string> words = split(record, ' ');
  if (words.size() < 3 || words.size() > 2 + kMostRecordedAncestors || words[0] != kPatchRecordVersion ||
      words[1] != commit)
    return {};
  std::vector<AncestorPatch> patches;
  for (std::size_t at = 2; at < words.size(); ++at) {
    const std::vector<std::string> fields = split(words[at], ':');
    if (fields.size() != 4 || fields[0].size() != 12 ||
        fields[0].find_first_not_of("0123456789abcdef") != std::string::npos)
      return {};
    const unsigned distance = number_in<unsigned>(fields[1]).value_or(0);
    if (distance == 0 || distance > kMostRecordedAncestors) return {};
    patches.push_back({fields[0], distance, fields[2] == "t", fields[3] == "-" ? "" : fields[3]});
  }
  return patches;
}

/// A squash merge makes the changes in one commit, and a rebase in as many commits as before.
bool ends_patch(const GitCommit& commit, const AncestorPatch& patch) {
  return !patch.id.empty() &&
         std::ranges::any_of(std::set<unsigned>{1, patch.distance}, [&](unsigned distance) {
           git_commit* start = nullptr;
           return git_commit_nth_gen_ancestor(&start, commit.get(), distance) == 0 &&
                  patch_id_between(GitCommit(start), commit, patch.toml_only) == patch.id;
         });
}

bool contains_patches(const GitCommit& ours, const std::vector<AncestorPatch>& patches) {
  git_repository* repository = git_commit_owner(ours.get());
  git_revwalk* made = nullptr;
  if (git_revwalk_new(&made, repository) != 0) return false;
  const std::unique_ptr<git_revwalk, GitFreed<git_revwalk_free>> walk(made);
  const git_oid* tip = git_commit_id(ours.get());
  if (git_revwalk_sorting(made, GIT_SORT_TOPOLOGICAL | GIT_SORT_REVERSE) != 0 ||
      git_revwalk_push(made, tip) != 0)
    return false;
  // The shared history does not count: the applied commit may repeat a change that was made and reverted
  // there.
  const AncestorPatch* nearest = nullptr;
  git_oid base{};
  for (const AncestorPatch& patch : patches) {
    const GitCommit ancestor = commit_called(repository, patch.ancestor);
    if (!ancestor) continue;
    const git_oid* id = git_commit_id(ancestor.get());
    const int shared = git_oid_equal(tip, id) != 0 ? 1 : git_graph_descendant_of(repository, tip, id);
    if (shared < 0 || (shared == 1 && git_revwalk_hide(made, id) != 0)) return false;
    if (shared == 0 || (nearest && git_graph_descendant_of(repository, id, &base) != 1)) continue;
    nearest = &patch;
    base = *id;
  }
  git_oid id{};
  for (std::size_t count = 0; nearest && count < kMostMergeCandidates && git_revwalk_next(&id, made) == 0;
       ++count) {
    git_commit* candidate = nullptr;
    if (git_commit_lookup(&candidate, repository, &id) != 0) return false;
    if (ends_patch(GitCommit(candidate), *nearest)) return true;
  }
  return false;
}

}  // namespace

std::string make_patch_record(const std::vector<std::string>& files, const std::string& revision) {
  if (files.empty() || revision.empty()) return "";
  const GitLibrary library;
  const GitRepository repository = repository_around(files.front());
  GitCommit commit = repository ? commit_called(repository.get(), commit_of_revision(revision)) : nullptr;
  if (!commit) return "";
  std::vector<std::string> words{kPatchRecordVersion, commit_of_revision(revision)};
  for (const AncestorPatch& patch : patches_of(std::move(commit), files))
    words.push_back(join({patch.ancestor, std::to_string(patch.distance), patch.toml_only ? "t" : "a",
                          patch.id.empty() ? "-" : patch.id},
                         ":"));
  return join(words, " ");
}

Descent descent_from_applied(const std::vector<std::string>& files, const std::string& ours,
                             const std::string& applied) {
  if (files.empty() || ours.empty()) return Descent::unknown;
  const std::size_t space = applied.find(' ');
  const std::string theirs = commit_of_revision(applied.substr(0, space));
  const Descent plain = git_descent(files.front(), ours, theirs);
  if (plain != Descent::apart && plain != Descent::unknown) return plain;
  const GitLibrary library;
  const GitRepository repository = repository_around(files.front());
  const GitCommit mine = repository ? commit_called(repository.get(), commit_of_revision(ours)) : nullptr;
  if (!mine) return Descent::unknown;
  GitCommit other = commit_called(repository.get(), theirs);
  const bool absent = !other;
  std::vector<AncestorPatch> patches =
      parse_patch_record(space == std::string::npos ? "" : applied.substr(space + 1), theirs);
  if (patches.empty() && other) patches = patches_of(std::move(other), files);
  if (contains_patches(mine, patches)) return Descent::newer;
  return absent && git_repository_is_shallow(repository.get()) == 0 ? Descent::apart : plain;
}

}  // namespace kiln::config
