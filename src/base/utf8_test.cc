#include "base/utf8.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/visible_text.h"

namespace kiln::utf8_test {
namespace {

constexpr char32_t kLastPoint = 0x10ffff;

/// The names of the characters, with "!" for each invalid one.
std::string names_in(std::string_view text) {
  std::string names;
  while (!text.empty()) {
    const Utf8Character character = take_character(text);
    names += character.valid ? '<' + code_point_name(character.point) + '>' : "!";
  }
  return names;
}

bool is_in(char32_t point, std::initializer_list<std::pair<char32_t, char32_t>> ranges) {
  return std::ranges::any_of(
      ranges, [&](const auto& range) { return point >= range.first && point <= range.second; });
}

TEST(Utf8, decodes_sequences_of_each_length) {
  EXPECT_EQ(names_in("aü日🦀"), "<U+0061><U+00FC><U+65E5><U+1F980>");
  EXPECT_EQ(names_in(std::string_view("\0", 1)), "<U+0000>");
  EXPECT_EQ(names_in("\ufffd"), "<U+FFFD>");
}

TEST(Utf8, each_byte_of_a_malformed_sequence_is_one_invalid_character) {
  const std::vector<std::pair<std::string_view, std::string_view>> cases = {
      {"\x80", "!"},                     // a continuation alone
      {"\xc3(", "!<U+0028>"},            // no continuation
      {"\xe6\x97", "!!"},                // truncated
      {"\xf0\x9f\xa6z", "!!!<U+007A>"},  // truncated before another character
      {"\xc3\xbc\xbc", "<U+00FC>!"},     // one continuation too many
      {"\xc0\xaf", "!!"},                // overlong
      {"\xc1\xbf", "!!"},
      {"\xe0\x9f\xbf", "!!!"},
      {"\xf0\x8f\xbf\xbf", "!!!!"},
      {"\xed\xa0\x80", "!!!"},  // surrogates
      {"\xed\xbf\xbf", "!!!"},
      {"\xf4\x90\x80\x80", "!!!!"},  // above U+10FFFF
      {"\xf8\x88\x80\x80\x80", "!!!!!"},
      {"\xff", "!"}};
  for (const auto& [text, names] : cases) EXPECT_EQ(names_in(text), names) << visible_text(text);
}

TEST(Utf8, does_not_read_past_the_end_of_a_view) {
  for (std::size_t size = 1; size < 4; ++size)
    EXPECT_EQ(names_in(std::string_view("🦀").substr(0, size)), std::string(size, '!'));
}

TEST(Utf8, decodes_what_it_encodes_except_surrogates) {
  for (char32_t point = 0; point <= kLastPoint; point += point < 0x11000 ? 1 : 0xff) {
    const std::string bytes = encode_character(point);
    const Utf8Character character = first_character(bytes);
    const bool is_same = character.valid && character.point == point && character.bytes == bytes;
    ASSERT_EQ(is_same, point < 0xd800 || point > 0xdfff) << code_point_name(point);
  }
  EXPECT_EQ(encode_character(kLastPoint), "\xf4\x8f\xbf\xbf");
}

TEST(Utf8, counts_characters) {
  EXPECT_EQ(code_points(""), 0U);
  EXPECT_EQ(code_points("aü日🦀"), 4U);
  EXPECT_EQ(code_points("u\u0308"), 2U);
  EXPECT_EQ(code_points("\x80\xe6\x97"), 3U);
}

TEST(Utf8, a_prefix_may_end_between_invalid_bytes) {
  EXPECT_EQ(utf8_prefix("\x80\x80\x80", 2), "\x80\x80");
  EXPECT_EQ(utf8_prefix("🦀", 3), "");
}

TEST(Utf8, wide_characters_take_two_columns_and_combining_ones_none) {
  for (const char32_t point : {U'a', U'\t', U'ü', U'→', U'✓', U'…', U'█', U'ｱ', U'\ufffd'})
    EXPECT_EQ(display_width(point), 1U) << code_point_name(point);
  for (const char32_t point : {U'日', U'한', U'Ａ', U'🦀', U'⌚'})
    EXPECT_EQ(display_width(point), 2U) << code_point_name(point);
  for (const char32_t point : {U'\u0308', U'\u05b8', U'\u0e31', U'\u200d', U'\ufe0f'})
    EXPECT_EQ(display_width(point), 0U) << code_point_name(point);
}

// Names in a configuration may have no space, so a longer list would make valid configurations invalid.
TEST(Utf8, the_spaces_are_exactly_these) {
  for (char32_t point = 0; point < 0x20000; ++point)
    ASSERT_EQ(is_space_character(point), is_in(point, {{0x20, 0x20},
                                                       {0xa0, 0xa0},
                                                       {0x1680, 0x1680},
                                                       {0x2000, 0x200a},
                                                       {0x2028, 0x2029},
                                                       {0x202f, 0x202f},
                                                       {0x205f, 0x205f},
                                                       {0x3000, 0x3000}}))
        << code_point_name(point);
}

TEST(Utf8, format_characters_are_invisible_unless_they_have_a_glyph) {
  for (const std::uint32_t point : {0xa0U, 0xadU, 0x61cU, 0x180eU, 0x200bU, 0x200fU, 0x2028U, 0x202aU,
                                    0x202eU, 0x2060U, 0x2064U, 0x2066U, 0x206fU, 0x3000U, 0xfeffU, 0xe0041U})
    EXPECT_TRUE(is_invisible(point)) << code_point_name(point);
  for (const std::uint32_t point : {0x20U, 0x0aU, 0x85U, 0xfcU, 0x308U, 0x600U, 0xfe0fU, 0xfffdU})
    EXPECT_FALSE(is_invisible(point)) << code_point_name(point);
}

}  // namespace
}  // namespace kiln::utf8_test
