#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <vector>

#include "base/error.h"
#include "config/load.h"
#include "config/load_for_test.h"

// Each configuration needs 10^7 steps or more if every pair of its entries is compared. bench/validate
// measures the growth.

namespace kiln::config::large_config_test {
namespace {

using in_memory::address_of;
using in_memory::findings;
using in_memory::kNode;
using in_memory::load_tables;
using in_memory::repeated;
using Findings = std::vector<std::string>;

TEST(LargeConfig, vips_of_one_load_balancer) {
  constexpr std::size_t kCount = 100'000;
  const Loaded loaded =
      load_tables(kNode +
                  ("[load-balancers.web.vips]\n" + repeated(kCount,
                                                            [](std::size_t n) {
                                                              return fmt::format("\"{}\" = \"172.16.0.1\"\n",
                                                                                 address_of(kCount - n));
                                                            })) +
                  "\"10.0.0.0\" = \"fd00::1\"\n");
  ASSERT_EQ(loaded.diags.size(), 1U);
  EXPECT_EQ(loaded.diags.all()[0].slug, "bad-address");
  EXPECT_EQ(loaded.diags.all()[0].span.line, 100'008) << "each VIP keeps its own place";
}

/// A main file that includes many files with one switch each.
class ManyFiles : public in_memory::SingleFile {
 public:
  static constexpr std::size_t kCount = 10'000;

  ManyFiles()
      : SingleFile("include = [\"s/*\"]\n[cluster]\nname = \"edge\"\n[ca]\npassphrase = { env = \"P\" }\n" +
                   std::string(kNode)) {}
  Result<std::string> read(const std::string& path) const override {
    if (!path.starts_with("s/")) return SingleFile::read(path);
    return "[switches.s" + path.substr(2) + "]\n";
  }
  std::vector<std::string> match(const std::string& pattern) const override {
    if (pattern != "s/*") return {};
    std::vector<std::string> paths(kCount);
    for (std::size_t n = 0; n < kCount; ++n) paths[n] = fmt::format("s/{}", n);
    return paths;
  }
};

TEST(LargeConfig, included_files) {
  const Loaded loaded = load("kiln.toml", ManyFiles());
  EXPECT_EQ(findings(loaded), Findings{});
  if (!loaded.desired) FAIL() << "the configuration is not valid";
  EXPECT_EQ(loaded.desired->includes.at("s/*"), ManyFiles::kCount);
}

TEST(LargeConfig, addresses_of_one_port) {
  const std::string addresses = repeated(150'000, [](std::size_t n) { return ' ' + address_of(n); });
  EXPECT_EQ(findings(load_tables(
                kNode + ("[switches.s.ports.p]\naddresses = [\"02:00:00:00:00:01" + addresses + "\"]\n"))),
            Findings{});
}

TEST(LargeConfig, routes_and_networks_of_one_router) {
  constexpr std::size_t kCount = 15'000;
  const std::string networks =
      repeated(kCount, [](std::size_t n) { return '"' + address_of(2 * n + 1) + "/31\","; });
  const std::string routes = repeated(kCount, [](std::size_t n) {
    return fmt::format("[routers.r.routes.r{}]\nip-prefix = \"{}/32\"\nnexthop = \"{}\"\n", n,
                       address_of(n + (1U << 20U)), address_of(2 * kCount - 2));
  });
  EXPECT_EQ(findings(load_tables(kNode + ("[routers.r.ports.p]\nnetworks = [" + networks + "]\n" + routes))),
            Findings{});
}

TEST(LargeConfig, bridges_and_endpoints_of_one_node) {
  constexpr std::size_t kCount = 15'000;
  const std::string endpoints =
      repeated(kCount, [](std::size_t n) { return '"' + address_of(2 * n) + "\","; });
  const std::string bridges = repeated(kCount, [](std::size_t n) {
    return fmt::format("[nodes.n1.bridges.b{}]\naddress = \"{}/31\"\n", n, address_of(2 * n));
  });
  EXPECT_EQ(findings(load_tables(kNode + ("encap.ips = [" + endpoints + "]\n" + bridges))), Findings{});
}

TEST(LargeConfig, unknown_names_in_a_match) {
  constexpr std::size_t kCount = 4000;
  const std::string sets =
      repeated(kCount, [](std::size_t n) { return fmt::format("[address-sets.a{:05}]\n", n); });
  const std::string names = repeated(kCount, [](std::size_t n) { return fmt::format("$b{:05},", n); });
  const Loaded loaded =
      load_tables(kNode + sets + "[port-groups.g.acls.a]\ndirection = \"to-lport\"\npriority = 1\n" +
                  "action = \"drop\"\nmatch = \"ip4.src == {" + names + "}\"\n");
  ASSERT_EQ(loaded.diags.size(), kCount);
  EXPECT_EQ(loaded.diags.all()[0].help, "did you mean `$a00000`?");
}

TEST(LargeConfig, log_levels_of_one_daemon) {
  const std::string levels = repeated(30'000, [](std::size_t n) { return fmt::format("\"m{}:dbg\",", n); });
  EXPECT_EQ(findings(load_tables(kNode + ("[logging.nb]\nlevels = [" + levels + "]\n"))), Findings{});
}

TEST(LargeConfig, workloads_of_nodes_in_maintenance) {
  constexpr std::size_t kCount = 8000;
  const Loaded loaded = load_tables(
      kNode + repeated(kCount, [](std::size_t n) {
        return fmt::format(
            "[nodes.m{0}]\naddress = \"{1}\"\nstate = \"maintenance\"\nservices = [\"chassis\", \"switch\"]\n"
            "[switches.s.ports.p{0}]\naddresses = [\"02:00:00:00:{2:02x}:{3:02x}\"]\n"
            "[workloads.w{0}]\nnode = \"m{0}\"\nport = \"s/p{0}\"\n",
            n, address_of(n), n >> 8U, n & 255U);
      }));
  const Findings found = findings(loaded);
  ASSERT_EQ(found.size(), kCount);
  EXPECT_EQ(found[7],
            "workload-in-maintenance: node `m7` is in maintenance, so `w7` has no network connectivity");
}

}  // namespace
}  // namespace kiln::config::large_config_test
