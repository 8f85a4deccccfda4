#include "config/decoding/other_words.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "base/text.h"
#include "config/decoding/decode.h"
#include "config/sugar/range.h"
#include "config/syntax/read.h"

namespace kiln::config::other_words_test {
namespace {

/// Lines by header; "" is the top.
using Tables = std::map<std::string, std::string>;

/// The header of one table of a kind.
std::string header_of(std::string_view kind) {
  static const std::map<std::string, std::string, std::less<>> kHeaders = {
      {"nodes", "[nodes.n1]"},
      {"nodes.ssh", "[nodes.n1.ssh]"},
      {"nodes.encap", "[nodes.n1.encap]"},
      {"nodes.bridges", "[nodes.n1.bridges.br-phys]"},
      {"switches", "[switches.ls1]"},
      {"switches.ports", "[switches.ls1.ports.vm1]"},
      {"workloads", "[workloads.vm1]"},
      {"checks", "[[checks]]"},
      {"*", "[switches.ls1.ports.vm1]"},
      {"", ""}};
  const auto found = kHeaders.find(kind);
  return found == kHeaders.end() ? '[' + std::string(kind) + ']' : found->second;
}

std::vector<Diag> findings_of(const Tables& tables) {
  std::string text;
  for (const auto& [header, lines] : tables) text += header + '\n' + lines + '\n';
  Diags diags;
  auto root = read("f", text, diags);
  EXPECT_TRUE(root) << text << (diags.empty() ? "" : diags.all().front().message);
  if (!root) return {};
  Ranges ranges;
  expand_ranges(*root, ranges, diags);
  decode(*root, diags);
  return diags.all();
}

/// What is said of the word where it stands.
std::string help_of(const OtherWords& words, const std::string& word) {
  std::string kind(words.table);
  std::string line = '"' + word + "\" = true";
  // "nodes.services": the words are values.
  static const std::set<std::string> kLists = {"services", "types"};
  if (const std::size_t dot = kind.rfind('.');
      words.table != "*" && header_of(kind) == '[' + kind + ']' && dot != std::string::npos) {
    const std::string key = kind.substr(dot + 1);
    kind.resize(dot);
    line = key + " = " + (kLists.contains(key) ? "[\"" + word + "\"]" : '"' + word + '"');
  }
  for (const Diag& diag : findings_of({{header_of(kind), line}}))
    if (diag.slug == "unknown-key" || diag.slug == "unknown-value") return diag.help;
  return "nothing: kiln knows it";
}

TEST(OtherWords, each_is_told_what_to_do) {
  for (const OtherWords& words : other_words())
    for (const std::string& word : split(words.words, ' ')) {
      const std::string table = words.table == "*" ? "switches.ports" : std::string(words.table);
      EXPECT_EQ(help_of(words, word), help_for(table, word)) << table << ' ' << word;
      EXPECT_NE(help_for(table, word), "") << table << ' ' << word;
    }
}

TEST(OtherWords, what_they_are_told_to_write_is_understood) {
  for (const OtherWords& words : other_words()) {
    if (words.write.empty()) continue;
    const std::string_view write = words.write;
    std::string kind(words.table);
    if (header_of(kind) == '[' + kind + ']' && kind.find('.') != std::string::npos)
      kind.resize(kind.rfind('.'));
    const bool own_header = write.starts_with('[');
    const std::size_t end = write.find('\n');
    const Tables tables =
        own_header ? Tables{{std::string(write.substr(0, end)), std::string(write.substr(end + 1))}}
                   : Tables{{header_of(kind), std::string(write)}};
    for (const Diag& diag : findings_of(tables))
      EXPECT_EQ(diag.slug, "missing-key") << write << ": " << diag.message;
  }
}

TEST(OtherWords, each_stands_once_in_a_table) {
  std::set<std::pair<std::string_view, std::string>> seen;
  for (const OtherWords& words : other_words())
    for (const std::string& word : split(words.words, ' '))
      EXPECT_TRUE(seen.emplace(words.table, word).second) << words.table << ' ' << word;
}

TEST(OtherWords, are_found_however_they_are_spelled) {
  EXPECT_EQ(help_for("nodes", "Ansible_Host"), help_for("nodes", "ansible-host"));
  EXPECT_EQ(help_for("nodes", "no-such-word"), "");
}

TEST(OtherWords, keep_the_value_that_somebody_wrote) {
  const auto help = [](const std::string& header, const std::string& line) {
    for (const Diag& diag : findings_of({{header, line}}))
      if (diag.slug == "unknown-key") return diag.help;
    return std::string("no finding");
  };
  EXPECT_EQ(help("[workloads.vm1]", "host = \"n3\""), "write node = \"n3\"");
  EXPECT_EQ(help("[nodes.n1]", "ip = \"192.0.2.7\""), "write address = \"192.0.2.7\"");
  EXPECT_EQ(help("[nodes.n1.encap]", "type = \"vxlan\""), "write types = [\"vxlan\"]");
  EXPECT_EQ(help("[switches.ls1.ports.vm1]", "mac-address = \"02:ac:10:ff:00:12\""),
            "write mac = \"02:ac:10:ff:00:12\"");
  EXPECT_EQ(help("[ssh]", "ssh-port = 2222"), "write port = 2222");
  EXPECT_EQ(help("[ssh]", "ssh-port = 0"), "write port = 22");
  // What would be no value of it is not repeated, nor is what may be a secret.
  EXPECT_EQ(help("[nodes.n1]", "ip = \"n1\""), "write address = \"192.0.2.11\"");
  EXPECT_EQ(help("[ssh]", "private-key = \"b3BlbnNzaC1r\""), "write identity-file = \"~/.ssh/id_ed25519\"");
  EXPECT_EQ(help("[ssh]", "key = \"b3BlbnNzaC1r\""), "write identity-file = \"~/.ssh/id_ed25519\"");
}

TEST(OtherWords, an_address_that_holds_the_way_in) {
  EXPECT_EQ(help_for_address("root@192.0.2.11"),
            "write only the IP address, and add ssh = { user = \"root\" }");
  EXPECT_EQ(help_for_address("192.0.2.11:2222"), "write only the IP address, and add ssh = { port = 2222 }");
  EXPECT_EQ(help_for_address("n1.example.net"),
            "write the IP address; to connect by host name, add ssh = { host = \"n1.example.net\" }");
  EXPECT_EQ(help_for_address("192.0.2.l1"), "");
}

}  // namespace
}  // namespace kiln::config::other_words_test
