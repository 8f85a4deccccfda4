#include "engine/safety/signature.h"

#include "config/git/git_files.h"
#include "config/git/git_revision.h"
#include "config/load.h"
#include "engine/tools.h"
#include "model/revision.h"

namespace kiln::engine {
namespace {

Result<> verify_signature(const config::Commit& commit, const GitSpec& signers, const Tools& tools) {
  if (commit.signature.empty())
    return fail(ErrorCode::denied, "it has no signature: sign it with `git commit -S`");
  const bool by_ssh = commit.signature.starts_with("-----BEGIN SSH SIGNATURE");
  const std::string& keys = by_ssh ? signers.allowed_signers : signers.gpg_keyring;
  if (keys.empty())
    return fail(ErrorCode::denied, std::string("verifying its signature needs `") +
                                       (by_ssh ? "allowed-signers" : "gpg-keyring") + "` in [git]");
  KILN_TRY_ASSIGN(const std::string signature, tools.put("signature", commit.signature + '\n'));
  if (by_ssh) {
    KILN_TRY_ASSIGN(const std::string who,
                    tools.run({"ssh-keygen", "-Y", "find-principals", "-f", keys, "-s", signature}));
    KILN_TRY(tools.run({"ssh-keygen", "-Y", "verify", "-n", "git", "-f", keys, "-s", signature, "-I",
                        who.substr(0, who.find('\n'))},
                       commit.signed_text));
    return {};
  }
  KILN_TRY_ASSIGN(
      const std::string status,
      tools.run({"gpgv", "--status-fd=1", "--keyring", keys, signature, "-"}, commit.signed_text));
  if (!status.contains("\n[GNUPG:] GOODSIG "))
    return fail(ErrorCode::denied, "the key has expired, or was revoked");
  return {};
}

/// The signers that a version of the configuration names, if any.
Result<GitSpec> signers_in(const config::Loaded& loaded) {
  if (loaded.desired) return loaded.desired->git;
  for (const auto& [path, text] : loaded.sources)
    if (text.contains("allowed-signers") || text.contains("gpg-keyring"))
      return fail(ErrorCode::denied,
                  "the checked-out configuration lists allowed signers but is invalid: run `kiln validate`");
  return GitSpec{};
}

}  // namespace

Result<GitSpec> signers_of_checkout(const std::string& file, const FileIo& files) {
  KILN_TRY_ASSIGN(GitSpec signers, signers_in(config::load_despite_networks(file, files, files)));
  if (signers.wants_signature()) return signers;
  const Result<config::FilesOfCommit> head = config::files_of_commit(file, "HEAD");
  if (head) return signers_in(config::load_despite_networks(file, files, *head->files));
  if (head.error().code() != ErrorCode::not_found) return std::unexpected(head.error());
  return signers;
}

Result<> check_signature(const Desired& desired, const GitSpec& signers) {
  if (!signers.wants_signature()) return {};
  const bool committed = is_committed(desired.revision);
  const auto commit = committed ? config::find_commit(desired.files.front(), desired.revision) : std::nullopt;
  if (!commit)
    return fail(ErrorCode::denied,
                "only signed commits may be applied, and the configuration has uncommitted changes: commit "
                "them with `git commit -S`");
  const Result<> good = verify_signature(*commit, signers, Tools(desired));
  if (!good) return fail(good.error(), "commit " + desired.revision + " is not signed by an allowed signer");
  return {};
}

}  // namespace kiln::engine
