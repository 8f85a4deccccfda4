#include "base/visible_text.h"

#include <gtest/gtest.h>

#include <string>

namespace kiln::visible_text_test {
namespace {

TEST(VisibleText, keeps_letters_of_every_script_and_their_joiners) {
  const std::string text =
      "Jürgen (#12) 東京 \u05d0\u05d1 \u06cc\u200c\u0631 \U0001f469\u200d\U0001f4bb a\\b";
  EXPECT_EQ(visible_text(text), text);
}

TEST(VisibleText, escapes_bidirectional_controls_and_line_separators) {
  // NOLINTNEXTLINE(misc-misleading-bidirectional): they are the subject of this test.
  const std::string text =
      "\u061c\u200e\u200f\u2028\u2029\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069";
  const std::string shown =
      R"(\u061c\u200e\u200f\u2028\u2029\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069)";
  EXPECT_EQ(visible_text(text), shown);
  EXPECT_EQ(visible_text(shown), shown);
  EXPECT_EQ(escape_layout_controls("\x1b[1m" + text + "\xff\n"), "\x1b[1m" + shown + "\xff\n");
}

TEST(VisibleText, escapes_what_would_make_xml_malformed) {
  EXPECT_EQ(visible_text("\xef\xbf\xbf \x9b \xc0\x9b \xed\xa0\x80 \xe2\x80"),
            R"(\uffff \x9b \xc0\x9b \xed\xa0\x80 \xe2\x80)");
}

TEST(Utf8Prefix, ends_between_characters) {
  EXPECT_EQ(utf8_prefix("aüb", 2), "a");
  EXPECT_EQ(utf8_prefix("aüb", 3), "aü");
  EXPECT_EQ(utf8_prefix("aüb", 9), "aüb");
}

}  // namespace
}  // namespace kiln::visible_text_test
