#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/diag.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// The tree of a TOML text, every value and key with its place in `file`. Nothing, and one Diag, where the
/// text cannot be read: too large, not UTF-8, nested too deeply, or not TOML 1.0.
std::optional<Value> read(const std::string& file, std::string_view text, Diags& diags);

/// The same tree as read() gives for a text that passes scan(), parsed in chunks of about `size` bytes.
/// Nothing if the text is invalid, or cannot be parsed that way.
std::optional<Value> read_in_chunks(const std::string& file, std::string_view text, std::size_t size);

}  // namespace kiln::config
