#pragma once

#include <string>
#include <vector>

#include "model/descent.h"

/// Recognises an applied commit after a squash merge or a rebase has given its changes another commit id.
///
/// The applied commit may be deleted with its branch, so the deployment stores a *patch record* of it: one
/// line with the format version `1`, the commit, and up to 32 words `ANCESTOR:DISTANCE:SCOPE:PATCH`. PATCH is
/// the git-patch-id(1) of the difference from that ancestor to the commit, over the `*.toml` files (scope
/// `t`) or over all files (scope `a`).

namespace kiln::config {

/// The patch record of `revision`, whose configuration consists of `files`. It is empty if the commit cannot
/// be read.
std::string make_patch_record(const std::vector<std::string>& files, const std::string& revision);

/// Compares `ours` with the commit that was applied last. `applied` is a revision, optionally followed by a
/// space and the stored patch record.
///
/// It is like git_descent(), but `ours` is also `newer` if it made the same changes after the two histories
/// diverged. If a complete clone lacks the applied commit and its changes, the result is `apart`.
Descent descent_from_applied(const std::vector<std::string>& files, const std::string& ours,
                             const std::string& applied);

}  // namespace kiln::config
