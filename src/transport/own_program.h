#pragma once

#include <string>

#include "base/error.h"

namespace kiln::transport {

/// The text of ProgramLook. The program has the name `kiln`, and the dynamic linker `ld.so`.
const Result<std::string>& own_program_files();

}  // namespace kiln::transport
