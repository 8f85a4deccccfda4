#pragma once

#include <string>

#include "model/pins.h"

namespace kiln::cli {

/// The text of a pins file: sorted, with one line for each pin, and laid out as `kiln fmt` would.
std::string pins_text(const Pins& pins);

}  // namespace kiln::cli
