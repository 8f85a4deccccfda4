#pragma once

#include <string>

#include "base/toml_string.h"
#include "config/writing/toml_values.h"

namespace kiln::cli {

inline std::string quoted(const std::string& text) {
  return toml_string(text);
}
inline std::string as_key(const std::string& name) {
  return config::toml_key(name);
}

}  // namespace kiln::cli
