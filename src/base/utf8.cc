#include "base/utf8.h"

#include <fmt/format.h>
#include <utf8proc.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

namespace kiln {
namespace {

const utf8proc_property_t& unicode_properties(char32_t point) {
  return *utf8proc_get_property(static_cast<utf8proc_int32_t>(point));
}

}  // namespace

Utf8Character decode_character(std::string_view text) {
  utf8proc_int32_t point = 0;
  const auto size =
      utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &point);
  if (size <= 0) return {.bytes = text.substr(0, 1), .point = U'\ufffd', .valid = false};
  return {.bytes = text.substr(0, static_cast<std::size_t>(size)), .point = static_cast<char32_t>(point)};
}

std::size_t code_points(std::string_view text) {
  std::size_t count = 0;
  for (; !text.empty(); ++count) take_character(text);
  return count;
}

std::string encode_character(char32_t point) {
  std::array<utf8proc_uint8_t, 4> bytes{};
  const auto size = utf8proc_encode_char(static_cast<utf8proc_int32_t>(point), bytes.data());
  return {bytes.begin(), bytes.begin() + size};
}

std::string code_point_name(char32_t point) {
  return fmt::format("U+{:04X}", static_cast<std::uint32_t>(point));
}

std::size_t display_width(char32_t point) {
  return point < 0x80 ? 1 : unicode_properties(point).charwidth;
}

bool is_control_character(char32_t point) {
  return point < 0x20 || (point >= 0x7f && point < 0xa0);
}

bool is_space_character(char32_t point) {
  if (point < 0x80) return point == ' ';
  const auto category = unicode_properties(point).category;
  return category == UTF8PROC_CATEGORY_ZS || category == UTF8PROC_CATEGORY_ZL ||
         category == UTF8PROC_CATEGORY_ZP;
}

bool is_invisible(char32_t point) {
  if (point < 0x80) return false;
  // Some format characters, such as the Arabic number sign, have a glyph. They are not ignorable.
  const utf8proc_property_t& properties = unicode_properties(point);
  return is_space_character(point) ||
         (properties.category == UTF8PROC_CATEGORY_CF && properties.ignorable != 0);
}

}  // namespace kiln
