#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace kiln::config {

/// What the looks of a line tell that is not TOML.
struct Meant {
  std::string message;  ///< The cause, or "" to keep the parser's. It never quotes a word of the line.
  std::string help;     ///< what to write instead
};

/// Texts without quotes, and lines of YAML, JSON, HCL and of inventories. Nothing where the line tells
/// nothing. `inside`: it is part of a list that began on a line above.
std::optional<Meant> meant_by(std::string_view line, bool inside);

}  // namespace kiln::config
