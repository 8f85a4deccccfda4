#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/diag.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// What can be read of a text that may not be TOML everywhere.
struct Readable {
  std::optional<Value> root;  ///< nothing where nothing can be read
  bool whole = true;          ///< false: tables or keys of the text are missing in it
};

/// As `read`, but what is wrong with one statement hides nothing else: it has its Diag and is left out, and a
/// value that cannot be read is Value::Type::unreadable under its key. Gives up after 20 of them.
Readable read_what_can_be(const std::string& file, std::string_view text, Diags& diags);

}  // namespace kiln::config
