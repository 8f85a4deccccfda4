#include "config/syntax/readable.h"

#include <gtest/gtest.h>

#include <ctime>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>

#include "base/source_path_for_test.h"
#include "base/text.h"
#include "config/load.h"
#include "config/syntax/read.h"
#include "config/syntax/statement.h"

namespace kiln::config::readable_test {
namespace {

class OneFile : public FileIo {
 public:
  explicit OneFile(std::string text) : text_(std::move(text)) {}
  Result<std::string> read(const std::string& /*path*/) const override { return text_; }
  Result<> write(const std::string&, const std::string&, unsigned) override { return {}; }

 private:
  std::string text_;
};

/// "line: slug" of each finding.
std::vector<std::string> findings_of(const std::string& text) {
  std::vector<std::string> found;
  const Loaded loaded = load("/nowhere/kiln.toml", OneFile(text));
  for (const Diag& diag : loaded.diags.all())
    found.push_back(std::to_string(diag.span.line) + ": " + diag.slug);
  return found;
}
using Findings = std::vector<std::string>;

constexpr const char* kHead =
    "[cluster]\nname = \"edge\"\n[ca]\npassphrase = { env = \"P\" }\n[nodes.n1]\naddress = \"192.0.2.11\"\n";

TEST(Readable, a_value_that_is_not_toml_hides_nothing) {
  EXPECT_EQ(findings_of(std::string(kHead) + "zone = rack1\nservces = []\n[nodes.n2]\naddress = 192.0.2.12\n"
                                             "[workloads.a]\nnode = \"n3\"\nport = ls1/a\n"),
            (Findings{"7: toml-syntax", "8: unknown-key", "10: toml-syntax", "12: unknown-reference",
                      "13: toml-syntax"}));
}

TEST(Readable, of_a_table_that_cannot_be_read_nothing_is_said_to_be_missing) {
  EXPECT_EQ(findings_of(std::string(kHead) + "[nodes.n2\naddress = \"192.0.2.12\"\n"
                                             "[switches.ls1.ports.a]\naddresses = [\"x\"]\n"
                                             "[workloads.a]\nnode = \"n2\"\nport = \"ls1/a\"\n"),
            (Findings{"7: toml-syntax", "10: bad-address"}));
}

TEST(Readable, a_second_definition_hides_nothing_and_is_told_once) {
  EXPECT_EQ(findings_of(std::string(kHead) + "address = \"192.0.2.12\"\nzon = 1\n[ca]\nmode = 1\n"),
            (Findings{"7: duplicate-definition", "8: unknown-key", "9: duplicate-definition"}));
}

TEST(Readable, what_is_not_closed_ends_where_the_next_statement_begins) {
  EXPECT_EQ(
      findings_of(std::string(kHead) + "services = [\n  \"central\",\nzon = 1\n[nodes.n2]\nadress = 1\n"),
      (Findings{"7: toml-syntax", "9: unknown-key", "10: missing-key", "11: unknown-key"}));
  EXPECT_EQ(findings_of(std::string(kHead) + "encap = {\n  ip = \"10.0.1.11\"\n}\nzon = 1\n"),
            (Findings{"7: toml-syntax", "10: unknown-key"}));
}

TEST(Readable, a_file_of_another_language_is_one_finding) {
  EXPECT_EQ(findings_of("cluster:\n  name: edge\nnodes:\n  n1:\n    address: 192.0.2.11\n"),
            Findings{"1: toml-syntax"});
  EXPECT_EQ(findings_of("{\n  \"cluster\": {\n    \"name\": \"edge\"\n  }\n}\n"), Findings{"1: toml-syntax"});
}

TEST(Readable, gives_up_after_as_many_findings_as_are_shown) {
  std::string text;
  for (int i = 0; i < 100; ++i) text += "k" + std::to_string(i) + " = x\n";
  EXPECT_EQ(findings_of(text).size(), 20U);
}

TEST(Readable, a_bad_range_hides_nothing) {
  EXPECT_EQ(findings_of(std::string(kHead) + "zon = 1\n[nodes.\"n[3-2]\"]\naddress = \"192.0.2.{n}\"\n"),
            (Findings{"7: unknown-key", "8: bad-range"}));
}

std::vector<std::string> examples() {
  std::vector<std::string> texts;
  for (const auto& entry : std::filesystem::directory_iterator(source_directory() + "/examples")) {
    if (entry.path().extension() != ".toml") continue;
    std::ifstream file(entry.path(), std::ios::binary);
    texts.emplace_back(std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>());
  }
  return texts;
}

/// In a file where all else is well, a statement that cannot be read is the only finding, whatever rests on
/// it.
TEST(Readable, nothing_follows_from_a_statement_that_cannot_be_read) {
  for (const std::string& text : examples()) {
    const std::vector<std::string> lines = split(text, '\n');
    for (std::size_t i = 0; i < lines.size(); ++i) {
      const std::size_t equals = equals_of(lines[i]);
      std::vector<std::string> broken;
      if (begins_table(lines[i]))
        broken = {lines[i].substr(0, lines[i].find(']')), lines[i].substr(lines[i].rfind('[') + 1)};
      if (equals != std::string::npos) broken = {lines[i].substr(0, equals + 1) + " @", "a b " + lines[i]};
      for (const std::string& line : broken) {
        std::vector<std::string> changed = lines;
        changed[i] = line;
        EXPECT_EQ(findings_of(join(changed, "\n")), Findings{std::to_string(i + 1) + ": toml-syntax"})
            << line;
      }
    }
  }
}

double seconds_of(const std::function<void()>& work) {
  const std::clock_t start = std::clock();
  work();
  return static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
}

/// The header above a line was looked for from the start of the file, for each line in between.
TEST(Readable, a_second_definition_far_from_its_header_is_found_at_once) {
  std::string text = "[t]\n";
  for (int i = 0; i < 60'000; ++i) text += "k" + std::to_string(i) + " = 1\n";
  Diags diags;
  const double good = seconds_of([&] { EXPECT_TRUE(read("f", text, diags)); });
  text += "k0 = 2\n";
  const double bad = seconds_of([&] { EXPECT_FALSE(read("f", text, diags)); });
  EXPECT_LT(bad, good * 20 + 0.1);
  ASSERT_EQ(diags.size(), 1U);
  EXPECT_EQ(diags.all().front().notes.front().span.line, 2);
}

}  // namespace
}  // namespace kiln::config::readable_test
