#pragma once

#include <string>

namespace kiln {

/// The absolute path of the checkout. Only one object file contains it, so checkouts can share all others.
std::string source_directory();

}  // namespace kiln
