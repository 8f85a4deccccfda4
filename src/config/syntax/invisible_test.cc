#include "config/syntax/invisible.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "config/load.h"
#include "config/load_for_test.h"

namespace kiln::config::invisible_test {
namespace {

/// All the text of the diagnostics about these lines of [nodes.n1].
std::string reported(const std::string& lines) {
  const Loaded loaded = in_memory::load_tables(in_memory::kNode + lines + '\n');
  std::string text;
  for (const Diag& diag : loaded.diags.all()) {
    text += diag.message + '\n';
    for (const Note& note : diag.notes) text += note.text + '\n';
    text += diag.help + '\n';
  }
  return text;
}

TEST(Invisible, characters_are_named_in_keys_values_and_syntax_errors) {
  const std::vector<std::pair<std::string, std::string>> characters = {
      {"\u00a0", "U+00A0 (no-break space)"},
      {"\u00ad", "U+00AD (soft hyphen)"},
      {"\u200b", "U+200B (zero width space)"},
      {"\u3000", "U+3000 (ideographic space)"},
      {"\ufeff", "U+FEFF (byte order mark)"}};
  for (const auto& [character, name] : characters)
    for (std::string line :
         {"zone% = \"a\"", "\"zone%\" = \"a\"", "datapath = \"netdev%\"", "encap.ip = \"%10.0.0.1\"",
          "[workloads.\"vm%1\"]", "[notify]\nurl = \"%https://example.net\"", "[pause.\"n%1\"]",
          "[bgp]\npassword = { env = \"P%\" }"}) {
      const std::string text = reported(line.replace(line.find('%'), 1, character));
      EXPECT_TRUE(text.contains(name)) << line << '\n' << text;
      EXPECT_FALSE(text.contains(character)) << line << '\n' << text;
    }
}

TEST(Invisible, a_character_elsewhere_on_the_line_is_not_blamed) {
  const std::string text = reported("datapath = \"other\" # a\u00a0comment");
  EXPECT_TRUE(text.contains("`other`")) << text;
  EXPECT_FALSE(text.contains("U+00A0")) << text;
}

TEST(Invisible, a_character_of_a_literal_secret_is_not_named) {
  const std::string text = reported("[bgp]\npassword = \"hunter\u00a02\"");
  EXPECT_TRUE(text.contains("`password`")) << text;
  EXPECT_FALSE(text.contains("U+00A0")) << text;
}

TEST(Invisible, letters_and_broken_utf8_are_not_invisible) {
  EXPECT_TRUE(first_invisible("büro 日本 🦀 \xa0 \xc2") == 0);
  EXPECT_TRUE(first_invisible("日\u200b\u00a0") == 0x200b);
}

}  // namespace
}  // namespace kiln::config::invisible_test
