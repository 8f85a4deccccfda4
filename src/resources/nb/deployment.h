#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "model/fact.h"
#include "model/run_input.h"
#include "model/state.h"

/// What the northbound remembers of the deployment as a whole: keys of NB_Global.external_ids.

namespace kiln::resources {

/// `kiln-deployment`: which one it is, a uuid; "" where there is none.
inline constexpr const char* kDeploymentKey = "kiln-deployment";
std::string deployment_record(const Facts& facts, const KeyScope& keys = {});

/// `kiln-authority`: where the authority was made, "HOST:FOLDER", for whoever looks for it; "" where that is
/// not known.
std::string authority_record(const Facts& facts);

/// `kiln-commit`: that of the files which were applied last, or were being applied, as Desired::revision has
/// it; "" where none is known.
inline constexpr const char* kCommitKey = "kiln-commit";
std::string commit_record(const Facts& facts, const KeyScope& keys = {});

/// `kiln-commit-patches`: the patch record of that commit (config/git/git_squash.h). It is written after a
/// run and is not part of any plan.
inline constexpr const char* kCommitPatchesKey = "kiln-commit-patches";

/// The probes that last_applied_commit() needs.
std::vector<Probe> commit_probes(const Desired& desired);
/// The commit_record(). While the northbound database cannot be read, it is the commit of the latest run that
/// a node has recorded.
std::string last_applied_commit(const Desired& desired, const Facts& facts);

/// A warning if the deployment has a commit and the configuration has none, or "".
std::string why_not_compared(const RunInput& desired, const Facts& facts);

/// Why the files are not to be applied where newer ones have been: they would take away what those have made.
/// It ends with kAllowOlder. "" where they are newer, where either is in no commit, and where it is meant.
inline constexpr const char* kAllowOlder = "; to apply it anyway, pass --allow-older";
std::string why_older(const RunInput& desired, const Facts& facts);

/// Nothing changes but the commit that is remembered.
bool is_only_commit(const Change& change);

/// `kiln-include-<pattern>`: how many files each pattern of `include` matched when the file was last applied.
inline constexpr const char* kIncludePrefix = "kiln-include-";
std::map<std::string, std::size_t> include_record(const Facts& facts, const KeyScope& keys = {});

/// A line for each pattern of `include` that matches fewer files than when the file was last applied, and
/// some.
std::vector<std::string> shrunk_includes(const Desired& desired, const Facts& facts);

/// Part of why a file whose include has lost all files is not applied.
inline constexpr const char* kLostFiles = "matched files at the last apply, but matches none now";

/// The last applied commit with its patch record, or "" if it need not be compared with the configuration's.
std::string applied_record(const RunInput& desired, const Facts& facts);

}  // namespace kiln::resources
