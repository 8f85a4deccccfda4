#include "config/syntax/chunks.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <random>
#include <string>

#include "config/syntax/read.h"

namespace kiln::config::chunks_test {
namespace {

std::string text_of(const Span& span) {
  return fmt::format("@{}:{}-{}:{}", span.line, span.column, span.end_line, span.end_column);
}

/// Everything that a tree holds, with all places.
std::string dump(const Value& value) {
  std::string text = fmt::format("({} {} {} {} {}", name_of(value.type), text_of(value.span), value.text,
                                 value.integer, value.in_braces);
  for (const Value& item : value.items) text += dump(item);
  for (const Entry& entry : value.entries)
    text += ' ' + entry.key + text_of(entry.key_span) + '=' + dump(entry.value);
  return text + ')';
}

std::string random_toml(std::mt19937& random) {
  const auto path = [&](unsigned longest) {
    std::string keys(1, static_cast<char>('a' + (random() % 3)));
    for (auto more = random() % longest; more > 0; --more)
      keys += fmt::format(".{}", static_cast<char>('a' + (random() % 3)));
    return keys;
  };
  constexpr std::array kValues{"1",           "{ a = 1 }", "[\n[1],\n[2]]", "\"\"\"\n[a]\n\"\"\"",
                               "[{ b = 2 }]", "'x'"};
  std::string text;
  for (auto lines = 2 + (random() % 6); lines > 0; --lines) {
    const auto sort = random() % 10;
    if (sort < 6)
      text += '[' + path(4) + ']';
    else if (sort == 6)
      text += "[[" + path(3) + "]]";
    else
      text += path(3) + " = " + kValues.at(random() % kValues.size());
    text += random() % 8 == 0 ? "\r\n" : "\n";
  }
  return text;
}

TEST(Chunks, GiveTheTreeOfTheWholeTextOrNothing) {
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed,cert-msc32-c,cert-msc51-cpp): repeatable
  int joined = 0;
  int invalid = 0;
  for (int round = 0; round < 4000; ++round) {
    const std::string text = random_toml(random);
    Diags diags;
    const std::optional<Value> whole = read("f", text, diags);
    const std::optional<Value> pieces = read_in_chunks("f", text, random() % 20);
    invalid += whole ? 0 : 1;
    if (!pieces) continue;
    ++joined;
    ASSERT_TRUE(whole) << text;
    ASSERT_EQ(dump(*pieces), dump(*whole)) << text;
  }
  EXPECT_GT(joined, 1000);
  EXPECT_GT(invalid, 400);
}

TEST(Chunks, JoinTheTablesOfAUsualConfiguration) {
  const std::string text =
      "[switches.a]\nx = 1\n[switches.a.ports.p]\n[switches.b.ports.p]\n[switches.a.ports.q]\n";
  ASSERT_EQ(split_at_headers(text, 0).size(), 4U);
  Diags diags;
  EXPECT_EQ(dump(read_in_chunks("f", text, 0).value()), dump(read("f", text, diags).value()));
}

TEST(Chunks, DoNotHideATableThatIsDefinedTwiceInALargeText) {
  std::string text;
  for (int port = 0; port < 8000; ++port) text += fmt::format("[switches.a.ports.p{}]\n", port);
  Diags diags;
  EXPECT_FALSE(read("f", text + "[switches.a.ports.p0]\n", diags));
  ASSERT_EQ(diags.size(), 1U);
  EXPECT_EQ(diags.all().front().span.line, 8001);
}

}  // namespace
}  // namespace kiln::config::chunks_test
