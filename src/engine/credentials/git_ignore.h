#pragma once

#include <string>

#include "base/error.h"
#include "base/seams.h"

namespace kiln::engine {

/// Adds `pattern` (gitignore(5)) to the `.gitignore` in `directory`, unless it is already there. Existing
/// lines are kept. Call it before writing a file that must not be committed.
Result<> ignore_in_git(FileIo& files, const std::string& directory, const std::string& pattern);

}  // namespace kiln::engine
