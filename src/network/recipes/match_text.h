#pragma once

#include <string>
#include <vector>

#include "base/text.h"

namespace kiln::network {

/// A string constant of the match language.
inline std::string match_string(const std::string& text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + '"';
}

/// One constant, or several in braces.
inline std::string match_set(const std::vector<std::string>& constants) {
  return constants.size() == 1 ? constants.front() : '{' + join(constants, ", ") + '}';
}

}  // namespace kiln::network
