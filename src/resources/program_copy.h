#pragma once

#include <map>
#include <string>
#include <vector>

#include "model/action.h"
#include "model/fact.h"

/// A copy of this program in a directory of a node, with its dynamic linker and its libraries.

namespace kiln::resources {

/// The command that runs the copy.
std::string program_copy_command(const std::string& directory);

/// The actions that make `directory` hold only the files of `program`, the text of ProgramLook. `digests` has
/// the files of the node by path, with "" where the mode is wrong. A null `program` removes the copy.
std::vector<Action> program_copy_actions(const std::string& directory,
                                         std::map<std::string, std::string> digests, const TextSeen* program);

}  // namespace kiln::resources
