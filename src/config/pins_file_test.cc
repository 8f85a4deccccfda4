#include "config/pins_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/load.h"
#include "config/source_files.h"
#include "config/sugar/kept_addresses.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/spec.h"
#include "network/ports.h"

namespace kiln::config::pins_file_test {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr const char* kPinOfA = "[ports]\n'web/a' = { mac = '02:00:00:00:00:0A', ips = ['10.0.1.77'] }\n";

Loaded load_pinned(const std::string& tables, const std::string& pins) {
  const std::map<std::string, std::string> sources{{"a[1]/site.toml", "[cluster]\nname = 'edge'\n" + tables},
                                                   {"a[1]/site.pins", "format-version = 1\n" + pins}};
  return load("a[1]/site.toml", SourceFiles(sources));
}

std::string web(const std::string& keys) {
  return "[routers.r]\n[switches.web]\nsubnet = '10.0.1.0/24'\nrouter = 'r'\n" + keys + '\n';
}

/// "slug file:line" of each finding.
std::vector<std::string> findings(const Loaded& loaded) {
  std::vector<std::string> found;
  for (const Diag& diag : loaded.diags.all())
    found.push_back(diag.slug + ' ' + diag.span.file.text().substr(5) + ':' + std::to_string(diag.span.line));
  return found;
}

Desired valid(Loaded loaded) {
  EXPECT_THAT(findings(loaded), IsEmpty());
  return std::move(loaded.desired).value_or(Desired{});
}

std::string addresses(const Desired& desired, const std::string& port) {
  return network::address_entries(desired.rows_of(catalog::logical_switch_port()).at(port)).at(0);
}

TEST(Pins, give_a_port_its_addresses_unless_a_key_does) {
  EXPECT_EQ(addresses(valid(load_pinned(web("ports.a = {}"), kPinOfA)), "web/a"),
            "02:00:00:00:00:0a 10.0.1.77");
  EXPECT_EQ(addresses(valid(load_pinned(web("ports.a.ip = '10.0.1.5'"), kPinOfA)), "web/a"),
            "02:00:00:00:00:0a 10.0.1.5");
  EXPECT_EQ(addresses(valid(load_pinned(web("ports.a.mac = '02:00:00:00:00:0b'"), kPinOfA)), "web/a"),
            "02:00:00:00:00:0b 10.0.1.77");
}

TEST(Pins, follow_moved_also_to_generated_rows) {
  const Desired desired = valid(load_pinned(
      "[routers.q]\nmoved = 'r'\n[switches.front]\nmoved = 'web'\nsubnet = '10.0.1.0/24'\nrouter = 'q'\n"
      "ports.b.moved = 'front/a'\n",
      std::string(kPinOfA) + "[router-ports]\n'r/web'.mac = '02:00:00:00:00:01'\n"));
  EXPECT_EQ(addresses(desired, "front/b"), "02:00:00:00:00:0a 10.0.1.77");
  EXPECT_EQ(desired.rows_of(catalog::logical_router_port()).at("q/front").text("mac"), "02:00:00:00:00:01");
  EXPECT_EQ(network::Row(desired.rows_of(catalog::dhcp_options()).begin()->second).option("server_mac"),
            "02:00:00:00:00:01");
}

TEST(Pins, override_live_addresses_except_during_a_refresh) {
  Desired desired = valid(load_pinned(web("ports.a = {}"), kPinOfA));
  LiveAddresses live{.of_port = {{"web/a", {valid_ip("10.0.1.9")}}},
                     .macs = {{{.kind = "logical-switch-port", .name = "web/a"}, "02:00:00:00:00:09"}}};
  Diags diags;
  keep_live_addresses(desired, live, diags);
  EXPECT_EQ(addresses(desired, "web/a"), "02:00:00:00:00:0a 10.0.1.77");
  live.overrides_pins = true;
  keep_live_addresses(desired, live, diags);
  EXPECT_EQ(addresses(desired, "web/a"), "02:00:00:00:00:09 10.0.1.9");
  EXPECT_TRUE(diags.empty());
}

TEST(Pins, are_made_only_of_what_kiln_chose) {
  const Pins pins = make_pins(valid(load_pinned(
      web("ports.a = {}\nports.b.ip = '10.0.1.5'\nports.c = { ip = '10.0.1.6', mac = '02:00:00:00:00:0c' }"),
      "")));
  const auto& ports = pins.by_kind.at("logical-switch-port");
  EXPECT_EQ(ports.size(), 2U);
  EXPECT_EQ(ports.at("web/a").ips.size(), 1U);
  EXPECT_THAT(ports.at("web/b").ips, IsEmpty());
  EXPECT_EQ(pins.by_kind.at("logical-router-port").size(), 1U);
}

TEST(Pins, are_written_in_their_stored_format) {
  const std::string tables =
      "\n[ports]\n\"web/a\" = { mac = \"02:00:00:00:00:0a\", ips = [\"10.0.1.77\"] }\n"
      "\n[dhcp-servers]\nweb = { mac = \"02:00:00:00:00:0b\" }\n";
  const Desired desired = valid(load_pinned(web("ports.a = {}"), tables));
  ASSERT_TRUE(desired.pins);
  EXPECT_EQ(pins_text(*desired.pins),
            "# The addresses that kiln chose. Update this file with `kiln ports --pin`, and commit it.\n"
            "format-version = 1\n" +
                tables);
}

TEST(Pins, that_are_stale_are_warnings) {
  EXPECT_THAT(findings(load_pinned(web(""), kPinOfA)), ElementsAre("stale-pin site.pins:3"));
  const Loaded renumbered =
      load_pinned("[switches.web]\nsubnet = '10.0.2.0/24'\ndns = false\nports.a = {}\n", kPinOfA);
  EXPECT_THAT(findings(renumbered), ElementsAre("stale-pin site.pins:3"));
  EXPECT_TRUE(renumbered.desired.has_value());
}

TEST(Pins, that_conflict_are_errors) {
  EXPECT_THAT(findings(load_pinned(web("ports.a = {}\nports.b.ip = '10.0.1.77'"), kPinOfA)),
              ElementsAre("duplicate-ip site.pins:3"));
  EXPECT_THAT(findings(load_pinned(web("ports.a = {}\ngateway = '10.0.1.77'"), kPinOfA)),
              ElementsAre("duplicate-ip site.pins:3"));
  EXPECT_THAT(findings(load_pinned(web("ports.a = {}\nports.b.ip = '10.0.1.5'"),
                                   std::string(kPinOfA) + "'web/b'.mac = '02:00:00:00:00:0a'\n")),
              ElementsAre("duplicate-mac site.pins:4"));
}

TEST(Pins, cannot_take_the_mac_address_of_a_live_port) {
  Desired desired = valid(load_pinned(web("ports.a = {}\nports.b = {}"), kPinOfA));
  Loaded kept;
  keep_live_addresses(desired,
                      {.macs = {{{.kind = "logical-switch-port", .name = "web/b"}, "02:00:00:00:00:0a"}}},
                      kept.diags);
  EXPECT_THAT(findings(kept), ElementsAre("duplicate-mac site.pins:3"));
}

TEST(Pins, that_are_malformed_are_errors) {
  for (const char* pin : {"1", "{ mac = 1 }", "{ mac = '01:00:00:00:00:01' }", "{ ips = '10.0.1.5' }",
                          "{ ips = ['10.0.1.5', '10.0.1.6'] }", "{ ips = ['10.0.1.5/24'] }", "{ ip = [] }"})
    EXPECT_THAT(findings(load_pinned(web("ports.a = {}"), std::string("[ports]\n'web/a' = ") + pin + '\n')),
                ElementsAre("bad-pin site.pins:3"))
        << pin;
}

}  // namespace
}  // namespace kiln::config::pins_file_test
