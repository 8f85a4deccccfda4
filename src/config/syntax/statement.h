#pragma once

#include <string_view>

/// What a line of a text looks like that may not be TOML: nothing here parses.

namespace kiln::config {

/// True for the characters that a key may have without quotes.
inline bool is_bare(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
}

/// Where the `=` is of a line that begins with a key and `=`; npos where it does not.
std::size_t equals_of(std::string_view line);

/// "[nodes.n1]", with or without a comment behind it.
bool begins_table(std::string_view line);

/// One of the two.
bool begins_statement(std::string_view line);

}  // namespace kiln::config
