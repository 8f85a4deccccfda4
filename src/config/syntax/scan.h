#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/diag.h"

namespace kiln::config {

inline constexpr std::size_t kLargestFile = std::size_t{16} << 20;
inline constexpr int kDeepestNesting = 64;

/// What must hold before a parser sees the text: its size, UTF-8, nothing but ASCII outside strings and
/// comments, and no nesting that could exhaust the stack of a recursive parser. The first finding, or
/// nothing.
std::optional<Diag> scan(const std::string& file, std::string_view text);

/// The line on which the statement begins that `line` is part of: the last one up to it that begins outside
/// brackets and strings. The text is TOML up to there.
int start_of_statement(std::string_view text, int line);

/// How many lines the statement takes that the text begins with; 0 where its brackets or strings are not
/// closed.
int lines_of_statement(std::string_view text);

/// An error that is returned instead of collected, because reading stops at it.
inline Diag fatal_error(std::string slug, const Span& span, std::string message, std::string help = {}) {
  return {.slug = std::move(slug),
          .message = std::move(message),
          .span = span,
          .notes = {},
          .help = std::move(help)};
}

}  // namespace kiln::config
