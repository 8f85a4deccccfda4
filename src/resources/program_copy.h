#pragma once

#include <map>
#include <string>
#include <vector>

#include "model/action.h"
#include "model/fact.h"
#include "model/state.h"

/// A copy of this program in a directory of a node, with its dynamic linker and its libraries.

namespace kiln::resources {

/// The command that runs the copy.
std::string program_copy_command(const std::string& directory);

/// The actions that make `directory` hold only the files of `program`, the text of ProgramLook. `digests` has
/// the files of the node by path, with "" where the mode is wrong. A null `program` removes the copy.
std::vector<Action> program_copy_actions(const std::string& directory,
                                         std::map<std::string, std::string> digests, const TextSeen* program);

inline constexpr const char* kProgramAttribute = "program";
inline constexpr const char* kBuildAttribute = "build";

/// Compares a copy with this program. A complete copy of another build is an upgrade that waits, not drift.
struct ProgramCopy {
  /// With `leaves_upgrade`, another build counts as current.
  ProgramCopy(const std::string& directory, const std::map<std::string, std::string>& digests,
              const TextSeen* program, bool leaves_upgrade);

  void add_seen(State& state) const;

  std::vector<Action> actions;
  bool is_another_build = false;
};

/// True if the change only replaces another build.
bool only_replaces_build(const Change& change);

}  // namespace kiln::resources
