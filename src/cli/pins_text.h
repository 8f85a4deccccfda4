#pragma once

#include "config/pins_file.h"

namespace kiln::cli {

using config::pins_text;

}  // namespace kiln::cli
