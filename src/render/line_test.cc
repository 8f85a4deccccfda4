#include "render/line.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "render/picture.h"
#include "render/table.h"

namespace kiln::render {

using Lines = std::vector<std::string>;

const Style kUtf8{false, true, 80};

TEST(Line, widths_count_the_columns_of_a_terminal) {
  EXPECT_EQ(width_of("a→ü"), 3U);
  EXPECT_EQ(width_of("日本"), 4U);
  EXPECT_EQ(width_of("u\u0308"), 1U);
  EXPECT_EQ(pad("日本", 5), "日本 ");
}

TEST(Line, one_line_disarms_controls) {
  EXPECT_EQ(one_line("a\nb\tc\x1b[2J\x7f\xc2\x9b"), "a\\nb\\tc\\x1b[2J\\x7f\\x9b");
}

TEST(Line, terminal_markup_and_json_show_an_override_as_an_escape) {
  const std::string text = "ü\u202ex\u202c";
  EXPECT_EQ(one_line(text), R"(ü\u202ex\u202c)");
  EXPECT_EQ(markup_text(text), R"(ü\u202ex\u202c)");
  EXPECT_EQ(json_line(text), R"("ü\u202ex\u202c")");
  EXPECT_EQ(nlohmann::json::parse(json_text(text)), text);
}

TEST(Line, wide_and_combining_characters_are_kept_whole) {
  EXPECT_EQ(cut("日本語の", 4, kUtf8), "日…");
  EXPECT_EQ(elide("日本語の名前", 7, kUtf8), "日…前");
  EXPECT_EQ(elide("a\u0308bcde\u0308f", 3, kUtf8), "a\u0308…f");
  EXPECT_EQ(wrap("日本語の名前", 9), (std::vector<std::string>{"日本語の", "名前"}));
}

TEST(Line, elide_keeps_both_ends) {
  EXPECT_EQ(elide("abcdefghij", 7, kUtf8), "abc…hij");
  EXPECT_EQ(elide("abcdefghij", 7, {}), "ab...ij");
  EXPECT_EQ(elide("→→→→", 3, kUtf8), "→…→");
  EXPECT_EQ(elide("abc", 3, kUtf8), "abc");
}

TEST(Line, cut_keeps_the_start) {
  EXPECT_EQ(cut("abcdef", 4, kUtf8), "abc…");
}

TEST(Line, wrap_breaks_between_words_and_within_long_ones) {
  EXPECT_EQ(wrap("one two three", 8), (Lines{"one two", "three"}));
  EXPECT_EQ(wrap("abcdefghijkl m", 8), (Lines{"abcdefgh", "ijkl m"}));
  EXPECT_EQ(wrap("ab abcdefghijkl", 8), (Lines{"ab", "abcdefgh", "ijkl"}));
  EXPECT_EQ(wrap("", 8), (Lines{""}));
}

TEST(Line, durations_have_units) {
  EXPECT_EQ(duration_text(Duration{350}), "350 ms");
  EXPECT_EQ(duration_text(Duration{12480}), "12.4 s");
  EXPECT_EQ(duration_text(Duration{185000}), "3 min 5 s");
}

TEST(Table, lines_up_without_trailing_spaces) {
  Table table({"A", "LONGER"});
  table.row({"wide cell", "x"});
  table.row({"b", ""});
  EXPECT_EQ(table.text(kUtf8, 2), "  A          LONGER\n  wide cell  x\n  b\n");
}

TEST(Table, elides_the_widest_on_a_narrow_screen) {
  Table table({"NAME", "TEXT"});
  table.row({"n1", "abcdefghijklmnopqrstuvwxyz"});
  EXPECT_EQ(table.text({false, true, 20}, 0), "NAME  TEXT\nn1    abcdefg…uvwxyz\n");
}

}  // namespace kiln::render
