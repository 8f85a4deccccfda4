#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/load.h"
#include "config/source_files.h"
#include "model/row.h"
#include "model/spec.h"

// Added rules, members of ranges, empty ranges and the defaults of switches.

namespace kiln::config::exceptions_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;
using Files = std::map<std::string, std::string>;

Loaded loaded(Files files) {
  files["kiln.toml"] += "\n[cluster]\nname = 'edge'\n";
  return load("kiln.toml", SourceFiles(files));
}

/// "slug at PLACE, PLACE" of each finding, with the places of its notes.
std::vector<std::string> found(const Loaded& result) {
  std::vector<std::string> lines;
  for (const Diag& diag : result.diags.all()) {
    if (diag.slug == "central-count") continue;
    std::string& line = lines.emplace_back(diag.slug + " at " + diag.span.text());
    for (const Note& note : diag.notes)
      if (note.span.known()) line += ", " + note.span.text();
  }
  return lines;
}

const Rows& rows(const Loaded& result, const RowKind& kind) {
  static const Rows kNone;
  return result.desired ? result.desired->rows_of(kind) : kNone;
}

/// "key at PLACE" of the ACLs of rules.
std::vector<std::string> rules(const Loaded& result) {
  std::vector<std::string> lines;
  for (const auto& [key, acl] : rows(result, catalog::acl()))
    if (key.contains("tcp:")) lines.push_back(key + " at " + acl.places.self.text());
  return lines;
}

/// Two instances of a module whose text starts in line 4, with `main` from line 4 of the main file.
Loaded tenants(const std::string& module, const std::string& main) {
  return loaded({{"kiln.toml", "[modules.'t[1-2]']\nsource = 'm.toml'\nvars = { net = '10.{n}' }\n" + main},
                 {"m.toml",
                  "variables = { net.type = 'string', count = { type = 'integer', default = 2 } }\n"
                  "[switches.'${name}']\nsubnet = '${net}.0.0/24'\ndns = false\n"
                  "ports.'vm[1-${count}]'.security-groups = '${name}'\n" +
                      module}});
}

const std::string kGroup = "[security-groups.'${name}']\ningress = [{ tcp = 80 }]\n";
const std::string kHeaderless = "[[security-groups.'${name}'.ingress]]\ntcp = 80\n";

TEST(AddedRules, keep_their_own_line_however_the_group_is_defined) {
  for (const std::string& group :
       {kGroup, "\n" + kHeaderless,
        std::string("[security-groups]\n'${name}' = { ingress = [{ tcp = 80 }] }\n"),
        std::string("[security-groups]\n'${name}'.ingress = [{ tcp = 80 }]\n")}) {
    const Loaded result = tenants(group, "[[security-groups.t1.ingress]]\ntcp = 22\n");
    EXPECT_THAT(found(result), IsEmpty()) << group;
    EXPECT_THAT(rules(result),
                ElementsAre("t1/ingress.tcp:22 at kiln.toml:4", "t1/ingress.tcp:80 at m.toml:7 in t1",
                            "t2/ingress.tcp:80 at m.toml:7 in t2"));
  }
}

TEST(AddedRules, each_instance_opens_a_shared_group_to_itself) {
  const Loaded result =
      tenants("[security-groups.'${name}']\n[[security-groups.ldap.ingress]]\nfrom = '@${name}'\ntcp = 636\n",
              "[security-groups.ldap]\n");
  EXPECT_THAT(found(result), IsEmpty());
  EXPECT_THAT(rules(result), ElementsAre("ldap/ingress.tcp:636.from:@t1 at m.toml:7 in t1",
                                         "ldap/ingress.tcp:636.from:@t2 at m.toml:7 in t2"));
}

TEST(AddedRules, two_definitions_stay_an_error_with_both_places) {
  for (const char* const second : {"[security-groups.t1]\ningress = [{ tcp = 22 }]",
                                   "[security-groups.t1]\n[[security-groups.t1.ingress]]\ntcp = 22",
                                   "[security-groups.t1]\nlog = true", "[security-groups.t1]"})
    EXPECT_THAT(found(tenants(kGroup, second)),
                ElementsAre("duplicate-definition at kiln.toml:4, m.toml:6 in t1"))
        << second;
  EXPECT_THAT(found(tenants(kGroup + "[[security-groups.web.ingress]]\nfrom = '@${name}'\n",
                            "[switches.s.ports.p]\nip = '10.9.0.1'\nsecurity-groups = 'web'")),
              ElementsAre("duplicate-definition at m.toml:8 in t2, m.toml:8 in t1"));
  EXPECT_THAT(found(tenants(kGroup, "[[security-groups.t1.ingress]]\ntcp = 80")),
              ElementsAre("duplicate-entry at m.toml:7 in t1, kiln.toml:4"));
}

TEST(AddedRules, a_misspelt_group_gets_a_warning) {
  EXPECT_THAT(found(tenants(kGroup, "[[security-groups.t11.ingress]]\ntcp = 22")),
              ElementsAre("stray-exception at kiln.toml:4"));
}

TEST(AddedRules, egress_can_be_added_only_to_a_group_that_limits_it) {
  const std::string egress = "[[security-groups.t1.egress]]\ntcp = 25\n";
  for (const std::string& group : {kGroup, kHeaderless})
    for (const std::string& added : {egress, egress + "[[security-groups.t1.ingress]]\ntcp = 22\n"})
      EXPECT_THAT(found(tenants(group, added)), ElementsAre("closes-egress at kiln.toml:4, m.toml:6 in t1"))
          << group;
  const std::string open = "[[security-groups.'${name}'.egress]]\nudp = 53\n";
  for (const std::string& group : {kGroup + "egress = []\nallow-dns = 'none'\n", kHeaderless + open, open})
    for (const std::string& added : {egress, std::string("[[security-groups.t1.ingress]]\ntcp = 22\n")})
      EXPECT_THAT(found(tenants(group, added)), IsEmpty()) << group << added;
}

std::vector<std::string> ports(const Loaded& result) {
  std::vector<std::string> keys;
  for (const auto& [key, port] : rows(result, catalog::logical_switch_port())) keys.push_back(key);
  return keys;
}

TEST(RangeMembers, override_variables_one_by_one_in_any_file) {
  for (const char* const member :
       {"[modules.t2]\nvars = { count = 1 }", "[modules.t2.vars]\ncount = 1", "[modules]\nt2.vars.count = 1"})
    EXPECT_THAT(ports(tenants(kGroup, member)), ElementsAre("t1/vm1", "t1/vm2", "t2/vm1")) << member;
  EXPECT_THAT(ports(tenants(kGroup, "[modules.t1]\nenabled = false")), ElementsAre("t2/vm1", "t2/vm2"));
  const Loaded result =
      loaded({{"kiln.toml", "include = ['all.toml']\n[modules.t2.vars]\nb = 'x'\n"},
              {"all.toml", "[modules.'t[1-2]']\nsource = 'm.toml'\nvars = { a = '{name}', b = '{n}' }"},
              {"m.toml",
               "variables = { a.type = 'string', b.type = 'string' }\n[switches.s.ports.'${a}${b}']\nmac = "
               "'02:00:00:00:00:01'"}});
  EXPECT_THAT(result.diags.all().front().message, HasSubstr("s/t2x"));
}

TEST(RangeMembers, a_port_of_a_module_keeps_the_keys_that_it_does_not_override) {
  const Loaded result = tenants(kGroup, "[switches.t1.ports.vm2]\nip = '10.1.0.9'");
  ASSERT_THAT(found(result), IsEmpty());
  const RowSpec& port = rows(result, catalog::logical_switch_port()).at("t1/vm2");
  EXPECT_THAT(port.texts("addresses"), ElementsAre(HasSubstr(" 10.1.0.9")));
  EXPECT_THAT(port.texts("security-groups"), ElementsAre("t1"));
  EXPECT_EQ(port.places.at("ip").text(), "kiln.toml:5");
}

TEST(RangeMembers, can_use_the_placeholders_of_their_range) {
  const Loaded result =
      tenants(kGroup, "[modules.t2]\nvars.net = '10.{n+50}'\n[switches.t2.ports.vm1]\nip = '10.52.0.{n+10}'");
  ASSERT_THAT(found(result), IsEmpty());
  EXPECT_THAT(rows(result, catalog::logical_switch_port()).at("t2/vm1").texts("ip"),
              ElementsAre("10.52.0.11"));
}

TEST(RangeMembers, a_name_that_no_range_has_is_an_error) {
  EXPECT_THAT(found(tenants(kGroup, "[modules.t3]\nvars.count = 1")),
              ElementsAre("missing-key at kiln.toml:4"));
  EXPECT_THAT(
      found(loaded({{"kiln.toml", "[modules.a]\nsource = 'm.toml'"}, {"m.toml", "variables.x = {}"}})),
      ElementsAre("missing-key at m.toml:1"));
}

TEST(RangeMembers, an_exception_does_not_change_the_order_of_nodes) {
  const std::string range = "[nodes.'n[1-4]']\naddress = '192.0.2.{n}'\nssh = { user = 'a', port = 22 }\n";
  const std::string member = "[nodes.n4]\nssh.port = 2222\n";
  const std::string ca = "[ca]\npassphrase = { env = 'P' }\n";
  for (const Files& files :
       {Files{{"kiln.toml", ca + member + range}}, Files{{"kiln.toml", ca + range + member}},
        Files{{"kiln.toml", "include = ['n.toml']\n" + ca + member}, {"n.toml", range}}}) {
    const Desired desired = loaded(files).desired.value_or(Desired());
    ASSERT_EQ(desired.nodes.size(), 4U);
    EXPECT_EQ(desired.nodes.at("n4").order, 3);
    EXPECT_EQ(desired.nodes.at("n4").ssh.user, "a");
    EXPECT_EQ(desired.nodes.at("n4").ssh.port, 2222);
  }
}

TEST(RangeMembers, two_ranges_or_two_tables_for_one_name_stay_an_error) {
  EXPECT_THAT(found(tenants(kGroup, "[modules.'t[2-3]']\nsource = 'm.toml'\nvars.net = '10.{n}'")),
              ElementsAre("duplicate-definition at kiln.toml:4, kiln.toml:1"));
  for (const char* const main :
       {"include = ['r.toml', 'a.toml', 'b.toml']", "include = ['a.toml', 'r.toml', 'b.toml']",
        "include = ['a.toml', 'b.toml', 'r.toml']"})
    EXPECT_THAT(found(loaded({{"kiln.toml", main},
                              {"r.toml", "[switches.s]\nsubnet = '10.0.0.0/24'\nports.'p[1-2]' = {}"},
                              {"a.toml", "switches.s.ports.p1 = { ip = '10.0.0.5' }"},
                              {"b.toml", "[switches.s.ports.p1]\nrate-limit = '1 Mbit/s'"}})),
                ElementsAre("duplicate-definition at b.toml:1, a.toml:1"))
        << main;
}

TEST(RangeMembers, two_tables_cannot_set_one_option_in_any_order) {
  const Files parts{
      {"r.toml", "[switches.s]\nsubnet = '10.0.0.0/24'\ndns = false\nports.'p[1-2]'.options.x = '0'"},
      {"a.toml", "switches.s.ports.p1.options.x = '1'"},
      {"b.toml", "switches.s.ports.p1.options.y = '1'"},
      {"c.toml", "switches.s.ports.p1.ip = '10.0.0.5'"},
      {"d.toml", "switches.s.ports.p1.options.z = '1'"}};
  std::vector<std::string> order{"'a.toml'", "'b.toml'", "'c.toml'", "'d.toml'", "'r.toml'"};
  for (bool has_next = true; has_next; has_next = std::ranges::next_permutation(order).found) {
    Files files = parts;
    files["kiln.toml"] = "include = [" + join(order, ", ") + ']';
    const Loaded result = loaded(files);
    ASSERT_THAT(found(result), IsEmpty()) << files["kiln.toml"];
    EXPECT_EQ(std::get<TextMap>(rows(result, catalog::logical_switch_port()).at("s/p1").at("options")),
              (TextMap{{"x", "1"}, {"y", "1"}, {"z", "1"}}));
    files["d.toml"] = files["b.toml"];
    EXPECT_THAT(found(loaded(files)), ElementsAre(HasSubstr("duplicate-definition"))) << files["kiln.toml"];
  }
}

TEST(RangeMembers, two_files_cannot_define_one_bridge_of_a_member) {
  EXPECT_THAT(found(loaded({{"kiln.toml",
                             "include = ['a.toml', 'b.toml']\nca.passphrase.env = "
                             "'P'\nnodes.'n[1-3]'.address = '192.0.2.{n}'"},
                            {"a.toml", "nodes.n1.bridges.br-ex.port = 'eth1'"},
                            {"b.toml", "nodes.n1.bridges.br-ex.physnet = 'public'"}})),
              ElementsAre("duplicate-definition at b.toml:1, a.toml:1"));
}

TEST(RangeMembers, another_module_cannot_override_one) {
  EXPECT_THAT(found(loaded({{"kiln.toml", "modules = { a.source = 'a.toml', b.source = 'b.toml' }"},
                            {"a.toml", "switches.s = { subnet = '10.0.0.0/24', ports.'p[1-2]' = {} }"},
                            {"b.toml", "switches.s.ports.p1.ip = '10.0.0.5'"}})),
              ElementsAre("duplicate-definition at b.toml:1 in b, a.toml:1 in a"));
}

TEST(RangeMembers, an_exception_without_its_member_gets_a_warning) {
  const std::string port = "[switches.t2.ports.vm2]\nip = '10.2.0.9'\n";
  for (const char* const count : {"0", "1"})
    EXPECT_THAT(found(tenants(kGroup, port + "[modules.t2.vars]\ncount = " + count)),
                ElementsAre("stray-exception at kiln.toml:4, m.toml:5 in t2"));
  EXPECT_THAT(found(tenants(kGroup, port + "security-groups = []\n[modules.t2.vars]\ncount = 1")), IsEmpty());
  EXPECT_THAT(found(tenants(kGroup, port + "[modules.t2]\nenabled = false")),
              ElementsAre("stray-exception at kiln.toml:4"));
  EXPECT_THAT(found(tenants(kGroup,
                            "[modules.finance]\nsource = 'm.toml'\nenabled = "
                            "false\n[switches.finance-web.ports.p]\nip = '10.9.0.1'")),
              ElementsAre("stray-exception at kiln.toml:7"));
  EXPECT_THAT(found(tenants(kGroup, "[switches.t3]\nphysnet = 'lan'")),
              testing::Not(testing::Contains(HasSubstr("stray"))));
  EXPECT_THAT(found(tenants(kGroup, "[switches.t3]\nsubnet = '10.3.0.0/24'")), IsEmpty());
}

TEST(AddedRules, egress_does_not_close_a_group_in_a_file_of_groups) {
  EXPECT_THAT(found(loaded({{"kiln.toml",
                             "include = ['g.toml']\nswitches.s = { subnet = '10.0.0.0/24', dns = false, "
                             "ports.p.security-groups = 'g' }\n[[security-groups.g.egress]]\ntcp = 25"},
                            {"g.toml", "[[security-groups.g.ingress]]\ntcp = 443"}})),
              ElementsAre("closes-egress at kiln.toml:3, g.toml:1"));
}

TEST(EmptyRanges, name_nothing_and_never_everything) {
  const Loaded result = tenants(
      "[security-groups.'${name}']\ningress = [{ from = '${name}/vm[1-${count}]', tcp = 22 }]\n"
      "[[checks]]\nfrom = '${name}/vm[1-${count}]'\nto = 't1/vm1'\ntcp = 22\n",
      "[modules.t2.vars]\ncount = 0");
  EXPECT_THAT(found(result), ElementsAre("ignored-setting at m.toml:9 in t2"));
  EXPECT_THAT(ports(result), ElementsAre("t1/vm1", "t1/vm2"));
  EXPECT_THAT(rules(result), ElementsAre(HasSubstr("t1/ingress.tcp:22")));
  EXPECT_EQ(result.desired.value_or(Desired()).checks.size(), 1U);
  EXPECT_THAT(
      found(loaded({{"kiln.toml",
                     "[[routers.r.uplink]]\nphysnet = 'p'\naddress = '203.0.113.2/24'\nnodes = 'n[1-0]'"}})),
      ElementsAre("empty-list at kiln.toml:4"));
}

TEST(SwitchDefaults, apply_where_they_have_a_meaning) {
  const Loaded result = loaded({{"kiln.toml", R"(routers.r = {}
defaults.switch = { router = "r", dns-servers = "192.0.2.53", dhcp-options.lease_time = 600, vlan = 5 }
switches.plain = {}
switches.a.subnet = "10.0.1.0/24"
switches.b = { subnet = "10.0.2.0/24", dns-servers = "192.0.2.54", router = "" }
switches.c = { subnet = "10.0.3.0/24", dhcp = false })"}});
  ASSERT_THAT(found(result), IsEmpty());
  std::vector<std::string> servers;
  for (const auto& [key, set] : rows(result, catalog::dhcp_options()))
    servers.push_back(std::get<TextMap>(set.at("options")).at("dns_server"));
  EXPECT_THAT(servers, ElementsAre(HasSubstr("192.0.2.53"), HasSubstr("192.0.2.54")));
  std::vector<std::string> gateways;
  for (const auto& [key, port] : rows(result, catalog::logical_router_port())) gateways.push_back(key);
  EXPECT_THAT(gateways, UnorderedElementsAre("r/a", "r/c"));
  for (const char* const key : {"subnet = '10.0.0.0/24'", "moved = 'a'", "ports.p = {}"})
    EXPECT_THAT(found(loaded({{"kiln.toml", std::string("[defaults.switch]\n") + key}})),
                ElementsAre("no-default at kiln.toml:2"));
}

TEST(SwitchDefaults, a_table_that_loses_default_keys_gets_a_warning) {
  const auto with = [](const std::string& own) {
    return found(
        loaded({{"kiln.toml",
                 "defaults.switch.other-config.mcast_snoop = 'true'\nswitches.s.other-config = " + own}}));
  };
  EXPECT_THAT(with("{ mcast_querier = 'false' }"),
              ElementsAre("replaced-default at kiln.toml:2, kiln.toml:1"));
  EXPECT_THAT(with("{ mcast_snoop = 'false' }"), IsEmpty());
  EXPECT_THAT(with("{}"), IsEmpty());
}

TEST(Include, two_stars_match_one_level_and_name_the_files_that_they_miss) {
  const Loaded result = loaded({{"kiln.toml", "include = ['c/**/*.toml']"},
                                {"c/top.toml", "[switches.top]"},
                                {"c/a/one.toml", "[switches.one]"},
                                {"c/a/b/deep.toml", "[switches.deep]"}});
  ASSERT_THAT(found(result), ElementsAre("include-one-level at kiln.toml:1"));
  EXPECT_EQ(rows(result, catalog::logical_switch()).size(), 1U);
  const Diag& diag = result.diags.all().front();
  EXPECT_THAT(diag.message, testing::AllOf(HasSubstr("c/top.toml"), HasSubstr("c/a/b/deep.toml")));
  EXPECT_THAT(diag.help, HasSubstr(R"("c/*.toml", "c/*/*.toml", "c/*/*/*.toml")"));
}

}  // namespace
}  // namespace kiln::config::exceptions_test
