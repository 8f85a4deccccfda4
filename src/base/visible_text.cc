#include "base/visible_text.h"

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/utf8.h"

namespace kiln {
namespace {

/// Unicode's Bidi_Control property, U+2028, U+2029, and the two characters that XML 1.0 excludes.
bool is_layout_control(char32_t point) {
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
    const auto [bytes, point, valid] = take_character(text);
    if (is_layout_control(point) || (!all_controls && bytes.size() > 1 && is_control_character(point)))
      shown += fmt::format("\\u{:04x}", static_cast<std::uint32_t>(point));
    else if (all_controls && (!valid || is_control_character(point)))
      shown += escaped_byte(static_cast<unsigned char>(bytes.back()));  // of a C1 control, its code point
    else
      shown += bytes;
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
  std::string_view rest = text;
  std::size_t size = 0;
  while (size + take_character(rest).bytes.size() <= most) size = text.size() - rest.size();
  return text.substr(0, size);
}

}  // namespace kiln
