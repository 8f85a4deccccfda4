#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "config/limits.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "config/syntax/read.h"

namespace kiln::config::limits_test {
namespace {

using in_memory::address_of;
using in_memory::findings;
using in_memory::kNode;
using in_memory::load_strictly;
using in_memory::load_tables;
using in_memory::repeated;
using Findings = std::vector<std::string>;

TEST(Limits, port_defaults_times_ports_are_refused_before_they_are_copied) {
  const Loaded loaded = load_tables(std::string(kNode) + "[defaults.port]\noptions = { note = \"" +
                                    std::string(50'000, 'x') + "\" }\n[switches.ls1.ports.\"p[1-99999]\"]\n");
  EXPECT_EQ(findings(loaded),
            Findings{"expansion-too-large: [defaults.port] is copied to 99999 ports, so inherited "
                     "settings take 4825 MiB; the limit is 128 MiB"});
  EXPECT_EQ(loaded.diags.all().at(0).span.line, 7);
}

TEST(Limits, everything_that_nodes_inherit_is_counted) {
  const std::string large(200'000, 'x');
  const std::string nodes = repeated(1000, [](std::size_t n) { return fmt::format("[nodes.n{}]\n", n); });
  for (const auto& [table, key] : {std::pair("defaults.node", "zone"), std::pair("ssh", "identity-file"),
                                   std::pair("bgp", "password.file"), std::pair("logging", "nb.levels")}) {
    const Findings found =
        findings(load_strictly(fmt::format("[{}]\n{} = \"{}\"\n{}", table, key, large, nodes)));
    ASSERT_EQ(found.size(), 1U) << table;
    EXPECT_TRUE(found[0].starts_with(fmt::format("expansion-too-large: [{}] is copied to 1000 nodes", table)))
        << found[0];
  }
}

TEST(Limits, a_long_key_is_not_copied_into_everything_below_it) {
  const std::string name(50'000, 'x');
  const Findings expected{"bad-name: the key `" + name.substr(0, 80) +
                          "…` has 50009 bytes; at most 255 are allowed"};
  EXPECT_EQ(findings(load_tables(kNode + ("[workloads.\"" + name + "[1-99999]\"]\n"))), expected);
  EXPECT_EQ(findings(load_tables(kNode + ("[switches." + name + "123456789.ports.\"p[1-99999]\"]\n"))),
            expected);
}

TEST(Limits, placeholders_count_with_their_expanded_length) {
  const std::string name(200, 'x');
  const Findings found =
      findings(load_tables(fmt::format("{}[workloads.\"{}[1-9]\"]\nport = \"{}\"\n", kNode, name,
                                       repeated(50'000, [](std::size_t) { return "{name}"; }))));
  ASSERT_EQ(found.size(), 1U);
  EXPECT_TRUE(found[0].contains("expanding the ranges takes more than 64 MiB")) << found[0];
}

TEST(Limits, gateways_times_advertised_addresses_are_refused_before_rows_are_generated) {
  const Loaded loaded = load_strictly(
      "[nodes.\"n[1-200]\"]\naddress = \"192.0.2.{n}\"\nbgp = { interfaces = [\"eth2\"], daemon = \"none\" "
      "}\n"
      "[routers.r]\nload-balancers = [\"web\"]\n[[routers.r.uplink]]\nbgp = [" +
      repeated(200, [](std::size_t n) { return fmt::format("\"n{}\",", n + 1); }) +
      "]\n[load-balancers.web.vips]\n" +
      repeated(3000, [](std::size_t n) { return fmt::format("\"{}\" = \"172.16.0.1\"\n", address_of(n)); }));
  EXPECT_EQ(findings(loaded),
            Findings{"expansion-too-large: BGP interfaces and uplinks need more than 500000 "
                     "generated rows, counting up to router `r`"});
}

TEST(Limits, nodes_times_bgp_interfaces_are_refused_before_rows_are_generated) {
  const Loaded loaded =
      load_strictly("[defaults.node.bgp]\ndaemon = \"none\"\ninterfaces = [" +
                    repeated(500, [](std::size_t n) { return fmt::format("\"e{}\",", n); }) +
                    "]\n[nodes.\"n[001-200]\"]\naddress = \"192.0.2.{n}\"\n");
  EXPECT_EQ(findings(loaded),
            Findings{"expansion-too-large: BGP interfaces and uplinks need more than 500000 "
                     "generated rows, counting up to node `n200`"});
}

TEST(Limits, a_moderate_excess_is_a_warning) {
  Diags diags;
  const auto root = read("kiln.toml",
                         "[ssh]\nuser = '" + std::string(200'000, 'x') + "'\n" +
                             repeated(1000, [](std::size_t n) { return fmt::format("[nodes.n{}]\n", n); }),
                         diags);
  EXPECT_TRUE(check_inherited_size(root.value_or(Value{}), diags));
  Desired desired;
  desired.nodes["n1"].bgp.interfaces.resize(100'001);
  EXPECT_TRUE(check_generated_rows(desired, diags));
  EXPECT_EQ(diags.size(), 2U);
  EXPECT_FALSE(diags.has_errors());
  desired.nodes["n2"].bgp.interfaces.resize(700'000);
  EXPECT_FALSE(check_generated_rows(desired, diags));
  EXPECT_TRUE(diags.has_errors());
}

}  // namespace
}  // namespace kiln::config::limits_test
