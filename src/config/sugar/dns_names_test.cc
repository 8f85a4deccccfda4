#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <variant>
#include <vector>

#include "catalog/catalog.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "model/defaults.h"
#include "model/row.h"
#include "model/spec.h"

namespace kiln::config::dns_names_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;
using ::testing::UnorderedElementsAre;

/// A switch of the router `r`, whose ports have the addresses 10.0.NET.11, 10.0.NET.12 and so on.
std::string switch_with(const std::string& name, const std::vector<std::string>& ports, int net = 1) {
  const std::string prefix = "10.0." + std::to_string(net) + '.';
  std::string text = "[switches.'" + name + "']\nrouter = 'r'\nsubnet = '" + prefix + "0/24'\n";
  int host = 10;
  for (const std::string& port : ports)
    text.append("ports.'")
        .append(port)
        .append("'.ip = '")
        .append(prefix + std::to_string(++host))
        .append("'\n");
  return text;
}

struct Zone {
  explicit Zone(const std::string& switches) : loaded(in_memory::load_tables("[routers.r]\n" + switches)) {
    if (!loaded.desired) return;
    for (const auto& [name, value] :
         std::get<TextMap>(loaded.desired->rows_of(catalog::dns()).at("router.r").at("records")))
      (name.ends_with(".arpa") ? reverse : forward).emplace_back(name).append(" ").append(value);
  }
  std::vector<std::string> findings() const { return in_memory::findings(loaded); }

  Loaded loaded;
  std::vector<std::string> forward;
  std::vector<std::string> reverse;
};

TEST(DnsNames, a_port_has_its_idna_label_and_keeps_the_label_of_earlier_releases) {
  const Zone zone(switch_with("web", {"büro", "Ärzte", "Web_1"}));
  EXPECT_THAT(zone.findings(), IsEmpty());
  EXPECT_THAT(zone.forward,
              UnorderedElementsAre("xn--bro-hoa.web.internal 10.0.1.11", "b--ro.web.internal 10.0.1.11",
                                   "xn--rzte-koa.web.internal 10.0.1.12", "rzte.web.internal 10.0.1.12",
                                   "web-1.web.internal 10.0.1.13"));
  EXPECT_EQ(zone.reverse.front(), "11.1.0.10.in-addr.arpa xn--bro-hoa.web.internal");
}

TEST(DnsNames, names_that_differ_only_outside_ascii_do_not_collide) {
  const Zone ports(switch_with("web", {"应用1", "数据库1"}));
  EXPECT_THAT(ports.findings(), IsEmpty());
  EXPECT_THAT(ports.forward, UnorderedElementsAre("xn--1-il3by08d.web.internal 10.0.1.11",
                                                  "xn--1-gl3bk7lz9b.web.internal 10.0.1.12"));
  const Zone switches(switch_with("应用", {"a", "b"}) + switch_with("数据库", {"a"}, 2));
  EXPECT_THAT(switches.findings(), IsEmpty());
  EXPECT_THAT(switches.forward,
              UnorderedElementsAre("a.xn--exto61c.internal 10.0.1.11", "b.xn--exto61c.internal 10.0.1.12",
                                   "b.internal 10.0.1.12", "a.xn--dxty1ibyb.internal 10.0.2.11"));
}

TEST(DnsNames, a_guest_resolves_a_short_name_with_the_domain_of_its_old_lease_and_of_its_new_one) {
  const Zone zone(switch_with("büro", {"Ärzte"}));
  EXPECT_THAT(zone.forward,
              UnorderedElementsAre("xn--rzte-koa.xn--bro-hoa.internal 10.0.1.11",
                                   "rzte.xn--bro-hoa.internal 10.0.1.11", "rzte.b--ro.internal 10.0.1.11"));
  const Desired desired = zone.loaded.desired.value_or(Desired{});
  for (const auto& [key, options] : desired.rows_of(catalog::dhcp_options()))
    EXPECT_EQ(std::get<TextMap>(options.at("options")).at("domain_name"), "\"xn--bro-hoa.internal\"");
}

TEST(DnsNames, a_converted_name_never_takes_a_name_that_worked) {
  for (const char* owner : {"web", "webü"}) {
    const Zone zone(switch_with("s", {"ｗｅｂ", owner}));
    EXPECT_THAT(zone.findings(), ElementsAre("no-dns-name: port `s/ｗｅｂ` does not get the DNS name "
                                             "web.s.internal, because another port has it"));
    EXPECT_THAT(zone.forward, testing::Contains("web.s.internal 10.0.1.12"));
  }
  const Zone cases(switch_with("s", {"Ä", "ä"}));
  EXPECT_THAT(cases.findings(), ElementsAre(StartsWith("no-dns-name: port `s/ä`")));
  EXPECT_THAT(cases.forward, ElementsAre("xn--4ca.s.internal 10.0.1.11"));
}

TEST(DnsNames, the_first_defaults_give_the_labels_of_earlier_releases) {
  const in_memory::SingleFile file("[cluster]\nname = 'edge'\n[routers.r]\n" +
                                   switch_with("büro", {"Ärzte"}));
  const Desired desired = load("kiln.toml", file, file, kFirstDefaults).desired.value_or(Desired{});
  EXPECT_EQ(
      std::get<TextMap>(desired.rows_of(catalog::dns()).at("router.r").at("records")),
      (TextMap{{"rzte.b--ro.internal", "10.0.1.11"}, {"11.1.0.10.in-addr.arpa", "rzte.b--ro.internal"}}));
}

TEST(DnsNames, the_same_name_twice_stays_an_error) {
  EXPECT_THAT(Zone(switch_with("s", {"Büro", "büro"})).findings(),
              ElementsAre(StartsWith("duplicate-entry")));
  EXPECT_THAT(Zone(switch_with("büro", {"a_1", "a-1"})).findings(),
              ElementsAre(StartsWith("duplicate-entry")));
}

TEST(DnsNames, a_name_without_a_label_is_a_warning) {
  for (const std::string& name : std::vector<std::string>{"+++", "应。用", "应＿用", "\u0301应"}) {
    const Zone zone(switch_with("s", {name}));
    EXPECT_THAT(zone.findings(), ElementsAre(StartsWith("no-dns-name: the name of port"))) << name;
    EXPECT_TRUE(zone.loaded.desired.has_value());
    EXPECT_THAT(zone.forward, IsEmpty());
  }
  const Zone too_long(switch_with("s", {std::string(60, 'a') + "ü"}));
  EXPECT_THAT(too_long.findings(), ElementsAre(StartsWith("no-dns-name: the name of port")));
  EXPECT_THAT(too_long.forward, ElementsAre(std::string(60, 'a') + ".s.internal 10.0.1.11"));
  const Zone on(switch_with("a。b", {"p"}));
  EXPECT_THAT(on.findings(), ElementsAre(HasSubstr("so its domain is a---b.internal")));
  EXPECT_THAT(on.forward, ElementsAre("p.a---b.internal 10.0.1.11"));
}

TEST(DnsNames, a_written_name_outside_ascii_gets_its_idna_form_as_advice) {
  const auto help = [](const std::string& tables) {
    return Zone(switch_with("s", {"a"}) + tables).loaded.diags.all().at(0).help;
  };
  EXPECT_THAT(help("dns-domain = 'Büro.example'\n"), HasSubstr("`xn--bro-hoa.example`"));
  EXPECT_THAT(help("ports.a.dns-name = 'büro'\n"), HasSubstr("`xn--bro-hoa`"));
  EXPECT_THAT(help("dns-records = ['d']\n[dns.d.records]\n'büro.example' = '10.0.1.9'\n"),
              HasSubstr("\"xn--bro-hoa.example\""));
}

}  // namespace
}  // namespace kiln::config::dns_names_test
