#include "render/document/draw.h"

#include <gmock/gmock.h>

#include <cstddef>
#include <string>

#include "render/document/document.h"
#include "render/style.h"
#include "render/table.h"

namespace kiln::render::draw_test {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

/// Has every kind of block, with `word` in every text.
Document with_word(const std::string& word) {
  Table table({"name", word});
  table.row({"n1", {word, Tone::bad}});
  const ListItem item{.label = "problem: ",
                      .text = word,
                      .tone = Tone::bad,
                      .note = word,
                      .below = {{.label = "fix: ", .text = word, .indent = 6}}};
  const DiffRow row{.sign = "~", .subject = word, .key = "key", .before = "1", .after = word, .place = word};
  return {.command = "plan",
          .cluster = "edge",
          .verdict = word,
          .about = word,
          .text_header = {"header\n"},
          .sections = {{.title = "", .blocks = {Paragraph{"total " + word}}, .ends_text = true},
                       {.title = "Empty", .blocks = {List{}, Diff{}, Table({"a"}), Listing{}, Paragraph{}}},
                       {.title = "List " + word, .blocks = {List{{item}}}},
                       {.title = "Table", .blocks = {table}, .text_title = TextTitle::bare},
                       {.title = "Picture", .blocks = {Figure{"<svg></svg>"}}},
                       {.title = "Diff", .blocks = {Diff{row}, Listing{"  + line\n"}}, .is_detail = true}}};
}

std::size_t occurrences(const std::string& text, const std::string& part) {
  std::size_t found = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++found;
  return found;
}

TEST(DrawText, puts_results_last_and_omits_empty_sections) {
  EXPECT_EQ(draw_text(with_word("x"), {}),
            "header\n\nList x:\n  problem: x (x)\n      fix: x\n\nTable\n  NAME  X\n  n1    x\n\n"
            "Diff:\n  ~ x  key  1 -> x  x\n  + line\n\ntotal x\n");
}

TEST(DrawText, counts_the_items_of_a_long_list) {
  const List list{.items = {3, {.text = "a"}}, .most_in_text = 1};
  EXPECT_EQ(draw_text(Section{.title = "", .blocks = {list}}, {}), "  a\n  and 2 more; -v lists all\n");
}

TEST(DrawMarkdown, has_a_mark_and_folds_details) {
  EXPECT_EQ(draw_markdown(with_word("x"), 1000),
            "<!-- kiln plan edge -->\n### kiln plan for edge: x\n\nx\n\ntotal x\n\n"
            "#### List x\n\n- **problem:** x (x)\n  - **fix:** x\n\n"
            "#### Table\n\n| name | x |\n| --- | --- |\n| n1 | **x** |\n\n"
            "<details><summary>Diff</summary>\n\n```diff\n~ x  key  1 → x  x\n```\n\n```diff\n+ line\n```\n\n"
            "</details>\n\n");
}

TEST(DrawMarkdown, at_any_size_is_well_formed_and_names_what_it_omits) {
  Document document = with_word("x");
  document.sections.insert(document.sections.begin(),
                           {.title = "Long", .blocks = {Diff(100, {.subject = "a row", .count = 2})}});
  const std::size_t whole = draw_markdown(document, 100000).size();
  for (std::size_t most = 500; most < whole; most += 7) {
    const std::string text = draw_markdown(document, most);
    EXPECT_LE(text.size(), most);
    EXPECT_EQ(occurrences(text, "<details>"), occurrences(text, "</details>")) << text;
    EXPECT_EQ(occurrences(text, "```") % 2, 0U) << text;
    const std::string notice = text.substr(text.find("**Truncated:**"));
    const std::size_t missing = 200 - (2 * occurrences(text, "a row"));
    EXPECT_EQ(missing > 0, text.contains("NOT SHOWN: " + std::to_string(missing) + " changes")) << text;
    EXPECT_EQ(missing > 0, notice.contains("Long")) << text;
    EXPECT_NE(text.contains("**fix:** x"), notice.contains("List x")) << text;
    EXPECT_NE(text.contains("+ line") && text.contains("1 → x"), notice.contains("Diff")) << text;
  }
}

TEST(DrawMarkdown, keeps_room_for_the_sections_after_a_long_one) {
  Document document = with_word("x");
  document.sections.insert(document.sections.begin(),
                           {.title = "Long", .blocks = {List{{1000, {.text = "an item"}}}}});
  EXPECT_THAT(draw_markdown(document, 2000), AllOf(HasSubstr("**fix:** x"), HasSubstr("| n1 |")));
}

TEST(DrawHtml, links_the_sections_and_folds_items) {
  Document document = with_word("x");
  const ListItem step{
      .text = "step", .below = {{.label = "after", .link = "s"}}, .fold = Fold::open, .anchor = "s"};
  document.sections.push_back({.title = "Steps", .blocks = {List{{step}}}});
  EXPECT_THAT(
      draw_html(document),
      AllOf(HasSubstr("<a href=\"#part3\">Picture</a>"), HasSubstr(">Picture</h2>\n<svg></svg>"),
            HasSubstr("<td><span class=\"bad\">x</span></td>"),
            HasSubstr("<li id=\"s\"><details open><summary>step</summary>"),
            HasSubstr("<a href=\"#s\"><b>after</b></a>"), Not(HasSubstr("Empty")), Not(HasSubstr("script"))));
}

TEST(Draw, never_takes_text_for_markup) {
  const Document document = with_word("<img>@all```\n# |\x1b");
  EXPECT_THAT(draw_text(document, {}), AllOf(Not(HasSubstr("\x1b")), Not(HasSubstr("\n#"))));
  EXPECT_THAT(draw_html(document), AllOf(Not(HasSubstr("\x1b")), Not(HasSubstr("<img"))));
  const std::string markdown = draw_markdown(document, 10000);
  const std::string outside_fences = markdown.substr(0, markdown.find("\n````diff\n"));
  EXPECT_THAT(outside_fences, AllOf(Not(HasSubstr("<img")), Not(HasSubstr("@")), Not(HasSubstr("``"))));
  EXPECT_THAT(markdown, AllOf(Not(HasSubstr("\x1b")), Not(HasSubstr("\n# "))));
}

}  // namespace
}  // namespace kiln::render::draw_test
