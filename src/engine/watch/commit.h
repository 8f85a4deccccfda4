#pragma once

#include <map>
#include <optional>
#include <string>

#include "engine/watch.h"
#include "engine/watch/pass.h"

namespace kiln::engine {

/// Commits that a watcher does not apply again, each with what happened to it.
using BarredCommits = std::map<std::string, std::string>;

/// Fetches, and reads the files that a watcher is to hold the hosts to: those of `live`, the commit that was
/// applied last; with `everything` those of the branch. The clone is brought forward to that commit, once the
/// signers of what was checked out before allow it. Nothing: `watched` has an error. `patches` is the patch
/// record of `live`.
std::optional<RunInput> load_watched(const Desired& checkout, const std::string& live,
                                     const std::string& patches, int applied_defaults,
                                     const BarredCommits& barred, const Watcher& watcher, Watched& watched);

}  // namespace kiln::engine
