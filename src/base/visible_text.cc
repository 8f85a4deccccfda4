#include "base/visible_text.h"

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace kiln {
namespace {

struct Utf8Character {
  std::uint32_t point = 0;  ///< the byte itself if it is not valid
  std::size_t size = 1;
  bool valid = true;
};

bool is_continuation_byte(char byte) {
  return (static_cast<unsigned char>(byte) & 0xc0U) == 0x80U;
}

/// Decodes the first character of a text that is not empty (RFC 3629).
Utf8Character first_character(std::string_view text) {
  const std::uint32_t first = static_cast<unsigned char>(text.front());
  if (first < 0x80) return {.point = first};
  const Utf8Character invalid{.point = first, .valid = false};
  const std::size_t size = 2U + (first >= 0xe0 ? 1U : 0U) + (first >= 0xf0 ? 1U : 0U);
  if (first < 0xc2 || first > 0xf4 || text.size() < size) return invalid;
  std::uint32_t point = first & (0x7fU >> size);
  for (const char byte : text.substr(1, size - 1)) {
    if (!is_continuation_byte(byte)) return invalid;
    point = (point << 6U) | (static_cast<unsigned char>(byte) & 0x3fU);
  }
  const bool overlong = (size == 3 && point < 0x800) || (size == 4 && point < 0x10000);
  if (overlong || point > 0x10ffff || (point >= 0xd800 && point <= 0xdfff)) return invalid;
  return {.point = point, .size = size};
}

/// Unicode's Bidi_Control property, U+2028, U+2029, and the two characters that XML 1.0 excludes.
bool is_layout_control(std::uint32_t point) {
  return point == 0x061c || point == 0x200e || point == 0x200f || (point >= 0x2028 && point <= 0x202e) ||
         (point >= 0x2066 && point <= 0x2069) || point == 0xfffe || point == 0xffff;
}

std::string escaped_byte(std::uint32_t byte) {
  if (byte == '\n') return "\\n";
  if (byte == '\t') return "\\t";
  return fmt::format("\\x{:02x}", byte);
}

std::string escape_characters(std::string_view text, bool all_controls) {
  std::string shown;
  shown.reserve(text.size());
  while (!text.empty()) {
    const auto [point, size, valid] = first_character(text);
    if (is_layout_control(point) || (!all_controls && valid && point >= 0x80 && point < 0xa0))
      shown += fmt::format("\\u{:04x}", point);
    else if (all_controls && (!valid || point < 0x20 || (point >= 0x7f && point < 0xa0)))
      shown += escaped_byte(point);

    else
      shown += text.substr(0, size);
    text.remove_prefix(size);
  }
  return shown;
}

}  // namespace

std::string visible_text(std::string_view text) {
  return escape_characters(text, true);
}

std::string escape_layout_controls(std::string_view text) {
  // Large documents are mostly ASCII, and every such character starts with one of these bytes.
  if (!text.contains('\xc2') && !text.contains('\xd8') && !text.contains('\xe2') && !text.contains('\xef'))
    return std::string(text);
  return escape_characters(text, false);
}

std::string_view utf8_prefix(std::string_view text, std::size_t most) {
  if (text.size() <= most) return text;
  while (most > 0 && is_continuation_byte(text[most])) --most;
  return text.substr(0, most);
}

}  // namespace kiln
