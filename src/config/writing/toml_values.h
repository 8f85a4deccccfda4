#pragma once

#include <string>
#include <string_view>
#include <vector>

/// The pieces of the TOML that kiln writes. Strings are written by base/toml_string.h.

namespace kiln::config {

/// A key, in quotes if it needs them.
std::string toml_key(const std::string& name);

/// `key = value`, without a line end. `value` is TOML already.
std::string toml_entry(const std::string& key, std::string_view value);

/// An array of strings: `["a", "b"]`.
std::string toml_strings(std::vector<std::string> texts);

/// `{ a = 1, b = 2 }` from the results of toml_entry().
std::string toml_inline_table(const std::vector<std::string>& entries);

/// A comment of one line for each text. No text can end its comment.
std::string toml_comment(const std::vector<std::string>& lines);

}  // namespace kiln::config
