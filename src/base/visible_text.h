#pragma once

#include <cstddef>
#include <string>
#include <string_view>

/// Makes text from users, hosts and databases safe to show. Letters of every script are kept.

namespace kiln {

/// Escapes everything that could move the cursor, end the line, reorder the text or make XML malformed:
/// control characters and invalid UTF-8 as `\n`, `\t` or `\x1b`, and the rest as escape_layout_controls().
/// Escaping the result again does not change it.
std::string visible_text(std::string_view text);

/// Escapes only the C1 controls, Unicode's bidirectional controls, its line and paragraph separators, U+FFFE
/// and U+FFFF, as
/// `\u202e`. Line ends and colours are kept. In a JSON string or a TOML basic string, the value is unchanged.
std::string escape_layout_controls(std::string_view text);

/// Returns the longest prefix of at most `most` bytes that does not end inside a UTF-8 character.
std::string_view utf8_prefix(std::string_view text, std::size_t most);

}  // namespace kiln
