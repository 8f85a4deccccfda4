#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "config/syntax/value.h"

/// A large TOML text is parsed in chunks, because the parser's tree is many times larger than the text.

namespace kiln::config {

/// Consecutive lines of a text.
struct Chunk {
  std::string_view text;
  int lines_before = 0;
};

/// Cuts the text before lines that start with `[`, into chunks of at least `size` bytes. If such a line is
/// inside a string or an array, the chunk before it is not valid TOML.
std::vector<Chunk> split_at_headers(std::string_view text, std::size_t size);

/// The tree of the whole text, from the trees of its chunks. Later chunks may only add to a table of an
/// earlier one through the headers of its sub-tables. For any other overlap the result is nothing, and only a
/// parse of the whole text can tell whether it is valid.
std::optional<Value> join_chunks(std::vector<Value> tables);

}  // namespace kiln::config
