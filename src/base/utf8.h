#pragma once

#include <cstddef>
#include <string>
#include <string_view>

/// UTF-8 (RFC 3629) and the properties of Unicode characters, from utf8proc. Any bytes may be passed: each
/// byte that is not part of a well-formed sequence counts as one invalid character.

namespace kiln {

struct Utf8Character {
  std::string_view bytes;  ///< points into the decoded text, and is never empty
  char32_t point = 0;      ///< U+FFFD if the character is invalid
  bool valid = true;
};

/// Decodes the first character of a text that is not empty. Prefer first_character(), which is faster.
Utf8Character decode_character(std::string_view text);

/// Decodes the first character of a text that is not empty.
inline Utf8Character first_character(std::string_view text) {
  const auto first = static_cast<unsigned char>(text.front());
  return first < 0x80 ? Utf8Character{.bytes = text.substr(0, 1), .point = first} : decode_character(text);
}

/// Removes the first character from a text that is not empty, and returns it.
inline Utf8Character take_character(std::string_view& text) {
  const Utf8Character character = first_character(text);
  text.remove_prefix(character.bytes.size());
  return character;
}

/// The number of characters.
std::size_t code_points(std::string_view text);

/// The bytes of a code point. A surrogate gives three bytes, which are not valid UTF-8.
std::string encode_character(char32_t point);

/// "U+00A0".
std::string code_point_name(char32_t point);

/// The columns that a character takes in a terminal: 2 if it is wide, 0 if it combines, and 1 for all ASCII.
std::size_t display_width(char32_t point);

/// True for the C0 and C1 controls and DEL (category Cc).
bool is_control_character(char32_t point);

/// True for spaces, and for the line and paragraph separators (category Z). Tabs and line ends are controls.
bool is_space_character(char32_t point);

/// True for the characters outside ASCII that look like an ordinary space or like nothing.
bool is_invisible(char32_t point);

}  // namespace kiln
