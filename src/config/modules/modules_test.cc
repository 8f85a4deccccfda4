#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/include.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "config/modules/findings.h"
#include "config/source_files.h"
#include "config/syntax/value.h"
#include "model/spec.h"

namespace kiln::config::modules_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;
using Files = std::map<std::string, std::string>;

std::string flat(const Value& value) {
  std::vector<std::string> parts;
  for (const Value& item : value.items) parts.push_back(flat(item));
  for (const Entry& entry : value.entries) parts.push_back(entry.key + '=' + flat(entry.value));
  if (value.is(Value::Type::table)) return '{' + join(parts, " ") + '}';
  if (value.is(Value::Type::array)) return '[' + join(parts, " ") + ']';
  if (value.is(Value::Type::integer)) return std::to_string(value.integer);
  if (value.is(Value::Type::boolean)) return value.boolean ? "true" : "false";
  return '\'' + value.text + '\'';
}

/// "place slug: message (help)" of each finding, as they are shown.
std::vector<std::string> shown(const Diags& diags) {
  std::vector<std::string> lines;
  const Diags merged = merge_instance_findings(diags);
  for (const Diag& diag : merged.all())
    lines.push_back(fmt::format("{} {}: {} ({})", diag.span.text(), diag.slug, diag.message, diag.help));
  return lines;
}

/// The tree of kiln.toml or, if there are any, its findings.
std::string expanded(const Files& files) {
  Diags diags;
  const Document document = read_document("kiln.toml", SourceFiles(files), diags);
  return diags.empty() ? flat(document.root.value_or(Value{})) : join(shown(diags), "\n");
}

/// The same for one instance `a` of m.toml.
std::string expanded(const std::string& keys, const std::string& module) {
  return expanded({{"kiln.toml", "[modules.a]\nsource = 'm.toml'\n" + keys}, {"m.toml", module}});
}

Loaded loaded(Files files) {
  files["kiln.toml"] += "\n[cluster]\nname = 'edge'\n";
  return load("kiln.toml", SourceFiles(files));
}

const std::string kTyped =
    "[variables]\ns = { type = 'string', default = 'x' }\ni = { type = 'integer', default = 2 }\n"
    "b = { type = 'boolean', default = true }\nl = { type = 'list', default = [80, 'y'] }\n[t]\n";

TEST(Modules, a_sole_variable_keeps_its_type_and_others_become_text) {
  EXPECT_EQ(expanded("", kTyped + "a = '${s}'\nb = '${i}'\nc = '${b}'\nd = '${l}'\ne = '${name}-${i}${b}'"),
            "{t={a='x' b=2 c=true d=[80 'y'] e='a-2true'}}");
  EXPECT_EQ(expanded("vars = { i = 7, l = [] }", kTyped + "'k${i}' = [1, '${l}', '${i}']"), "{t={k7=[1 7]}}");
}

TEST(Modules, two_dollars_before_a_brace_are_one_literal_dollar) {
  EXPECT_EQ(expanded("", kTyped + "a = '$${s}'\nb = '$$${s}_ip4'\nc = '$set $$ {s}'\nd = '$${${s}}'"),
            "{t={a='${s}' b='$x_ip4' c='$set $$ {s}' d='${x}'}}");
}

TEST(Modules, only_a_module_has_variables) {
  EXPECT_EQ(expanded({{"kiln.toml", "include = ['b.toml']\na = '${name}'"}, {"b.toml", "b = '$${x}'"}}),
            "{a='${name}' b='$${x}'}");
}

TEST(Modules, a_value_adds_no_key_and_no_table) {
  EXPECT_EQ(expanded(R"(vars.s = "p.q\"]\n[u]\nv='${i}")", kTyped + "'${s}' = '${s}'"),
            "{t={p.q\"]\n[u]\nv='${i}='p.q\"]\n[u]\nv='${i}'}}");
  EXPECT_THAT(expanded("vars.s = { k = 1 }", kTyped),
              HasSubstr("variable `s` is a table; expected a string"));
  EXPECT_THAT(expanded("vars.l = [{ k = 1 }]", kTyped), HasSubstr("has an element that is a table"));
  EXPECT_THAT(expanded("", kTyped + "['${s}']"), HasSubstr("bad-module"));
}

TEST(Modules, variables_are_replaced_before_ranges) {
  EXPECT_EQ(expanded({{"kiln.toml", "modules.'t[08-09]' = { source = 'm.toml', vars.i = '{n-7}' }"},
                      {"m.toml",
                       "variables.i.type = 'integer'\n[switches.'${name}'.ports]\n"
                       "'p[1-${i}]'.d = '${name}{name}.{n}'"}}),
            "{switches={t08={ports={p1={d='t08p1.1'}}} t09={ports={p1={d='t09p1.1'} p2={d='t09p2.2'}}}}}");
}

TEST(Modules, a_default_can_use_the_name_and_earlier_variables) {
  EXPECT_EQ(expanded("vars.a = 'v'",
                     "[variables]\na.type = 'string'\nb = { type = 'list', default = ['${name}.${a}'] }\n"
                     "[t]\nk = '${b}'"),
            "{t={k=['a.v']}}");
}

TEST(Modules, use_modules_relative_to_themselves_and_can_disable_them) {
  const Files files{
      {"kiln.toml", "include = ['env/more.toml']\nmodules.a = { source = 'm/outer.toml', vars.on = false }"},
      {"env/more.toml",
       "modules.b.source = '../m/outer.toml'\nmodules.c = { source = 'gone', enabled = false }"},
      {"m/outer.toml",
       "variables.on = { type = 'boolean', default = true }\n[routers.'${name}']\n"
       "[modules.db]\nsource = 'inner.toml'\nenabled = '${on}'\nvars.of = '${name}'"},
      {"m/inner.toml", "variables.of.type = 'string'\n[switches.'${of}-${name}']"}};
  EXPECT_EQ(expanded(files), "{routers={a={} b={}} switches={b-db={}}}");
  EXPECT_EQ(loaded(files).desired.value().find(catalog::logical_switch(), "b-db")->places.self.text(),
            "m/inner.toml:2 in b/db");
}

TEST(Modules, keys_that_become_equal_merge_like_those_of_two_files) {
  const std::string variables = "variables.s = { type = 'string', default = 'a' }\n";
  EXPECT_EQ(expanded("", variables + "[switches.'${name}'.ports.p]\n[switches.'${s}'.ports.q]"),
            "{switches={a={ports={p={} q={}}}}}");
  EXPECT_THAT(expanded("", variables + "[switches.a.ports.'${name}']\n[switches.a.ports.'${s}']"),
              HasSubstr("[switches.a.ports.a] is defined twice"));
}

TEST(Modules, an_instance_has_one_definition) {
  EXPECT_THAT(expanded({{"kiln.toml", "include = ['b.toml']\nmodules.t2.source = 'm.toml'"},
                        {"b.toml", "modules.t2.source = 'm.toml'"},
                        {"m.toml", ""}}),
              StartsWith("b.toml:1 duplicate-definition: [modules.t2] is defined in two files"));
}

TEST(Modules, a_finding_that_instances_share_is_shown_once_and_others_stay) {
  const Loaded result =
      loaded({{"kiln.toml", "modules.'t[01-20]'.source = 'm.toml'\nmodules.u.source = 'm.toml'"},
              {"m.toml", "[switches.'${name}']\nload-balancers = ['x', 'y']\nmtu = 1"}});
  const Diags merged = merge_instance_findings(result.diags);
  ASSERT_THAT(shown(result.diags), ElementsAre(StartsWith("m.toml:2 in t01 unknown-reference"),
                                               StartsWith("m.toml:2 in t01 unknown-reference"),
                                               StartsWith("m.toml:3 in t01 out-of-range")));
  const std::vector<Note>& notes = merged.all().back().notes;
  ASSERT_EQ(notes.size(), 2);
  EXPECT_EQ(notes[0].span.text(), "kiln.toml:1");
  EXPECT_THAT(notes[1].text, StartsWith("the same problem occurs in 20 more instances: t02, t03"));
}

TEST(Modules, an_instance_that_fails_makes_nothing_else_missing) {
  EXPECT_THAT(shown(loaded({{"kiln.toml", "modules.a.source = 'm.toml'\nswitches.s.router = 'a'"},
                            {"m.toml", "variables.net.type = 'string'\n[routers.'${name}']"}})
                        .diags),
              ElementsAre(StartsWith("m.toml:1 in a missing-variable")));
}

TEST(Modules, moved_renames_the_tables_that_are_named_after_the_instance) {
  const Files files{
      {"kiln.toml", "[modules.'t[1-1]']\nsource = 'm.toml'\nmoved = 'old{n}'\nvars.own = '{name}'"},
      {"m.toml",
       "variables.own.type = 'string'\n[security-groups.'${own}']\n[switches.'${name}'.ports.p]\n"
       "[switches.shared.ports.'${name}-[1-2]']\n[modules.inner]\nsource = 'n.toml'\nvars.on = '${name}'"},
      {"n.toml", "variables.on.type = 'string'\n[switches.'${on}'.ports.'${on}-${name}']"}};
  EXPECT_EQ(expanded(files),
            "{security-groups={t1={moved='old1'}} switches={"
            "t1={ports={p={} t1-inner={moved='old1/old1-inner'}} moved='old1'} "
            "shared={ports={t1-1={moved='shared/old1-1'} t1-2={moved='shared/old1-2'}}}}}");
  EXPECT_THAT(shown(loaded(files).diags), ::testing::Each(::testing::Not(HasSubstr("moved"))));
}

TEST(Modules, moved_follows_a_variable_that_has_the_name_of_the_instance) {
  EXPECT_EQ(expanded("moved = 'o'\nvars.v = 'a'", "variables.v.type = 'string'\n[routers.'${v}']"),
            "{routers={a={moved='o'}}}");
}

TEST(Modules, the_different_errors_of_a_few_instances_are_all_shown) {
  const Files files{{"kiln.toml",
                     "modules.'t[1-2]' = { source = 'm.toml', vars.v = 'x' }\n"
                     "modules.t3 = { source = 'm.toml', vars.v = 'y' }"},
                    {"m.toml", "variables.v.type = 'string'\n[switches.'${name}']\nsubnet = '${v}'"}};
  EXPECT_THAT(shown(loaded(files).diags),
              ElementsAre(HasSubstr("[switches.t1] is `x`"), HasSubstr("[switches.t3] is `y`")));
}

TEST(Modules, a_description_in_a_range_may_have_braces) {
  EXPECT_EQ(expanded({{"kiln.toml", "modules.'t[1-2]' = { source = 'm.toml', description = '{ticket}' }"},
                      {"m.toml", ""}}),
            "{}");
}

TEST(Modules, moved_that_cannot_be_followed_is_reported) {
  EXPECT_THAT(expanded("moved = 'o'", "[routers.'${name}']\nmoved = 'x'"), HasSubstr("moved-twice"));
  EXPECT_THAT(expanded("moved = 'b'\n[modules.b]\nsource = 'm.toml'", ""), HasSubstr("moved-and-there"));
  EXPECT_THAT(expanded("moved = 'o'", "[routers.r]"), HasSubstr("renames nothing"));
  EXPECT_THAT(expanded("moved = 'o'", "[workloads.'${name}']"), HasSubstr("cannot rename [workloads.o]"));
  EXPECT_THAT(expanded("moved = 'o'", "[switches.'${name}'.ports.p]\n[switches.o.ports.q]"),
              HasSubstr("other tables"));
}

/// Each of `levels` modules has `keys`, in which NEXT is the following module.
Files chain_of(int levels, const std::string& root, const std::string& keys) {
  Files files{{"kiln.toml", root}};
  for (int level = 0; level <= levels; ++level) {
    std::string text = level < levels ? keys : keys.substr(0, keys.find("[modules"));
    if (const std::size_t at = text.find("NEXT"); at != std::string::npos)
      text.replace(at, 4, fmt::format("{}.toml", level + 1));
    files[fmt::format("{}.toml", level)] = text;
  }
  return files;
}

TEST(Modules, a_cycle_or_a_limit_is_the_only_finding) {
  const std::string root = "modules.a.source = '0.toml'";
  const auto only = [](const Files& files) {
    const std::vector<std::string> lines = shown(loaded(files).diags);
    return lines.size() == 1 ? lines.front() : fmt::format("{} findings", lines.size());
  };
  EXPECT_THAT(only(chain_of(2, root, "[modules.'m[1-9]']\nsource = '0.toml'")), HasSubstr("module-cycle"));
  EXPECT_THAT(shown(loaded(chain_of(15, root, "[modules.m]\nsource = 'NEXT'")).diags), IsEmpty());
  EXPECT_THAT(only(chain_of(16, root, "[modules.m]\nsource = 'NEXT'")), HasSubstr("more than 16 levels"));
  EXPECT_THAT(only(chain_of(12, root, "[modules.'m[1-99]']\nsource = 'NEXT'")), HasSubstr("10000 instances"));
  EXPECT_THAT(only(chain_of(12, root,
                            "variables.s = { type = 'string', default = '0123456789' }\n[modules.m]\n"
                            "source = 'NEXT'\nvars.s = '" +
                                in_memory::repeated(50, [](std::size_t) { return "${s}"; }) + "'")),
              HasSubstr("more than 64 MiB"));
  EXPECT_THAT(only({{"kiln.toml", "modules.'t[1-9]'.source = 'm.toml'"},
                    {"m.toml", "[switches.'${name}'.ports.'p[0-100000]']"}}),
              HasSubstr("bad-range"));
}

TEST(Modules, errors_in_instances_of_networks_do_not_hide_the_nodes) {
  const auto despite = [](const std::string& module, const std::string& keys = "") {
    const Files files{{"kiln.toml", std::string("cluster.name = 'edge'\nca.passphrase.env = 'P'\n") +
                                        in_memory::kNode + "[modules.'t[1-3]']\nsource = 'm.toml'\n" + keys},
                      {"m.toml", "[variables]\nnet.type = 'string'\n[modules.i]\nsource = 'n.toml'\n"},
                      {"n.toml", module}};
    const SourceFiles sources(files);
    return load_despite_networks("kiln.toml", sources, sources).desired;
  };
  const Desired without_networks = despite("[switches.'${name}']\n").value_or(Desired{});
  EXPECT_EQ(without_networks.nodes.size(), 1);
  EXPECT_EQ(without_networks.network_errors.size(), 1);
  for (const char* const keys : {"enable = false", "moved = 't1'", "[modules.t2]\nenable = false",
                                 "[modules.'u[2-1]']\nsource = 'm.toml'"})
    EXPECT_TRUE(despite("[switches.'${name}']\n", keys)) << keys;
  EXPECT_FALSE(despite("[nodes.'${name}']\n")) << "the nodes of the instances are unknown";
}

}  // namespace
}  // namespace kiln::config::modules_test
