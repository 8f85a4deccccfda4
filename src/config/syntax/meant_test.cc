#include "config/syntax/meant.h"

#include <gtest/gtest.h>

#include <vector>

#include "config/syntax/quotes.h"
#include "config/syntax/read.h"

namespace kiln::config::meant_test {
namespace {

struct Case {
  const char* line;
  const char* help;
};

std::string help_of(const char* line, bool inside = false) {
  const auto meant = meant_by(line, inside);
  return meant ? meant->help : "";
}

TEST(Meant, texts_without_quotes) {
  const std::vector<Case> cases = {
      {"address = 192.0.2.11", "put it in quotes: address = \"192.0.2.11\""},
      {"  name = edge  # of the world", "put it in quotes: name = \"edge\""},
      {"services = central, chassis", "put it in quotes: services = [\"central\", \"chassis\"]"},
      {"services = [central, \"chassis\", switch]",
       "put it in quotes: services = [\"central\", \"chassis\", \"switch\"]"},
      {"encap = { ip = 10.0.1.11, types = [geneve] }",
       "put it in quotes: encap = { ip = \"10.0.1.11\", types = [\"geneve\"] }"},
      {"encap = {ip: 10.0.1.11}", "put it in quotes: encap = {ip = \"10.0.1.11\"}"},
      {"addresses = [02:ac:10:ff:00:11 172.16.255.11]",
       "put it in quotes: addresses = [\"02:ac:10:ff:00:11 172.16.255.11\"]"},
      {"name = \"edge", "write name = \"edge\""},
      {"name = edge\"", "write name = \"edge\""},
      {"name = \"edge\",", "write name = \"edge\""},
      {"count = 3;", "write count = 3"},
      {"services = [\"central\",", "write services = [\"central\"]"},
      {"services = [central, chassis", "write services = [\"central\", \"chassis\"]"},
  };
  for (const Case& one : cases) EXPECT_EQ(help_of(one.line), one.help) << one.line;
  EXPECT_EQ(help_of("  central,", true), "put it in quotes: \"central\",");
  EXPECT_EQ(help_of("  \"central\" \"chassis\"", true), "");
}

TEST(Meant, words_for_yes_no_nothing_and_seconds) {
  const std::vector<Case> cases = {
      {"port-security = yes", "write port-security = true"},
      {"adopt = False", "write adopt = false"},
      {"client = null", "TOML has no null value; remove the line to leave the key unset"},
      {"election-timer-ms = 16s", "write only the number; the name `election-timer-ms` includes the unit"},
      {"renew-before = 30d", "put it in quotes: renew-before = \"30d\""},
  };
  for (const Case& one : cases) EXPECT_EQ(help_of(one.line), one.help) << one.line;
}

TEST(Meant, headers_with_one_quote) {
  const std::vector<std::pair<std::string, std::string>> lines = {
      {"[nodes.\"n1]", "write [nodes.\"n1\"]"},
      {"[nodes.\"n[1-3]]", "write [nodes.\"n[1-3]\"]"},
      {"[nodes.\"n[1-3]", "write [nodes.\"n[1-3]\"]"},
      {"[nodes.n2\"]", "write [nodes.n2]"}};
  for (const auto& [line, help] : lines) {
    const auto meant = meant_by(line, false);
    ASSERT_TRUE(meant) << line;
    EXPECT_EQ(meant->help, help);
  }
}

TEST(Meant, headers) {
  const std::vector<Case> cases = {
      {"[nodes.n2", "write [nodes.n2]"},
      {"[nodes n2]", "write [nodes.n2]"},
      {"nodes.n2]  # the second", "write [nodes.n2]"},
      {"[[checks]", "write [[checks]]"},
      {"[nodes.n[1-3]]", "write [nodes.\"n[1-3]\"]"},
      {"[switches.ls1.ports.vm[1-20]", "write [switches.ls1.ports.\"vm[1-20]\"]"},
      {"[nodes:vars]", "put settings that all nodes share in [defaults.node] and [ssh]"},
  };
  for (const Case& one : cases) EXPECT_EQ(help_of(one.line), one.help) << one.line;
}

TEST(Meant, lines_of_other_languages) {
  const std::vector<Case> cases = {
      {"; the first", "start comments with `#`"},
      {"---", "write [cluster], and below it name = \"edge\""},
      {"cluster:", "write [cluster], and its keys below it as key = \"value\""},
      {"name: edge", "put it in quotes: name = \"edge\""},
      {"\"count\": 3,", "write count = 3"},
      {"- central", "write a list as services = [\"central\", \"chassis\", \"switch\"]"},
      {"{", "write [cluster], and below it name = \"edge\""},
      {"node \"n1\" {", "write [nodes.n1], and its keys below it without braces"},
      {"resource \"ovn_switch\" \"ls1\" {", "write [nodes.n1], and its keys below it without braces"},
      {"n1 ansible_host=192.0.2.7 ansible_user=root",
       "write [nodes.n1], and below it address = \"192.0.2.7\""},
      {"address 192.0.2.11", "write address = \"192.0.2.11\""},
      {"port security = true", "write port-security = true"},
      {"n1", "write key = \"value\", or [table] to start a table"},
  };
  for (const Case& one : cases) EXPECT_EQ(help_of(one.line), one.help) << one.line;
}

TEST(Meant, does_not_ask_for_quotes_that_are_there) {
  EXPECT_EQ(help_of("encap = { ip: \"10.0.1.11\" }"), "write encap = { ip = \"10.0.1.11\" }");
  EXPECT_EQ(help_of("encap = { ip = \"10.0.1.11\" } x"), "");
  EXPECT_EQ(help_of("[nodes.\"n[1-3]\""), "write [nodes.\"n[1-3]\"]");
  EXPECT_EQ(help_of("[nodes.\"n[1-3]\"] x"), "");
}

TEST(Meant, what_it_writes_is_toml) {
  for (const char* const value : {"edge", "a, b", "[a, b c]", "{ a = b, c = [d] }", "{ a: b }",
                                  "[{ a = b }, { c = 1 }]", "10.0.0.0/24"}) {
    const std::string better = with_quotes(value);
    Diags diags;
    EXPECT_TRUE(read("f", "x = " + better + '\n', diags)) << better;
    EXPECT_EQ(with_quotes(better), better);
  }
}

}  // namespace
}  // namespace kiln::config::meant_test
