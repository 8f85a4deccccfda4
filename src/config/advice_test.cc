#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "config/load.h"
#include "config/load_for_test.h"

// The help of a diagnostic never advises what the configuration already has.

namespace kiln::config::advice_test {
namespace {

using Helps = std::vector<std::string>;

/// The help of each diagnostic with this slug. `lines` continue [nodes.n1].
Helps helps(const std::string& slug, const std::string& lines) {
  const Loaded loaded = in_memory::load_tables(in_memory::kNode + lines + '\n');
  Helps found;
  for (const Diag& diag : loaded.diags.all())
    if (diag.slug == slug) found.push_back(diag.help);
  return found;
}

TEST(Advice, for_an_unknown_key_is_not_a_key_that_is_already_set) {
  EXPECT_EQ(helps("unknown-key", "adress = \"192.0.2.12\""),
            Helps{"`address` is already set: remove `adress`, and change `address` if needed"});
  EXPECT_EQ(helps("unknown-key", "ip = \"192.0.2.12\""),
            Helps{"`address` is already set: remove `ip`, and change `address` if needed"});
  EXPECT_EQ(helps("unknown-key", "user = \"a\"\nssh.user = \"a\""),
            Helps{"`ssh.user` is already set: remove `user`, and change `ssh.user` if needed"});
  EXPECT_EQ(helps("unknown-key", "encap-ip = \"10.0.0.1\"\nencap.ip = \"10.0.0.1\""),
            Helps{"`encap.ip` is already set: remove `encap-ip`, and change `encap.ip` if needed"});
  EXPECT_EQ(helps("unknown-key", "[version]\n[packages]\novn = \"25.03\""),
            Helps{"`packages.ovn` is already set: remove `version`, and change `packages.ovn` if needed"});
  EXPECT_EQ(helps("unknown-key", "user = \"a\"\nssh.port = 22"), Helps{"write ssh = { user = \"root\" }"});
}

TEST(Advice, does_not_ask_for_a_release_that_is_set_but_invalid) {
  EXPECT_EQ(helps("missing-key", "[packages]\nupdates = \"security\"").size(), 1U);
  EXPECT_EQ(helps("missing-key", "[packages]\nupdates = \"security\"\novn = \"latest\""), Helps{});
}

TEST(Advice, names_only_the_services_that_are_missing) {
  const std::string workload = "\n[workloads.vm1]\nnode = \"n1\"\nport = \"ls1/vm1\"";
  EXPECT_EQ(helps("node-without-chassis", "services = [\"central\", \"switch\"]" + workload),
            Helps{"add \"chassis\" to its services, or choose another node"});
  EXPECT_EQ(helps("node-without-chassis", "services = [\"central\"]" + workload),
            Helps{"add \"chassis\" and \"switch\" to its services, or choose another node"});
}

TEST(Advice, names_the_wrong_one_of_several_tunnel_endpoints) {
  const std::string bridge = "bridges.br-phys.address = \"10.0.1.11/24\"\n";
  EXPECT_EQ(helps("encap-not-on-bridge", bridge + R"(encap.ips = ["10.0.1.11", "10.0.1.12"])"),
            Helps{"remove 10.0.1.12 from `encap.ips`"});
  EXPECT_EQ(helps("encap-not-on-bridge", bridge + R"(encap.ips = ["10.0.2.11", "10.0.1.12"])"),
            Helps{"replace 10.0.1.12 with 10.0.1.11 in `encap.ips`"});
}

TEST(Advice, names_the_missing_half_of_snat_and_address) {
  const std::string uplink =
      "bgp = { interfaces = [\"eth2\"] }\n[routers.r.ports.p]\nnetworks = [\"10.0.0.1/24\"]\n"
      "[[routers.r.uplink]]\nbgp = [\"n1\"]\n";
  EXPECT_EQ(helps("bad-value", uplink + "snat = \"auto\""),
            Helps{"set `address` to the external IP address"});
  EXPECT_EQ(helps("bad-value", uplink + "address = \"203.0.113.1\""),
            Helps{"set snat = \"auto\", or remove `address`"});
}

TEST(Advice, is_never_a_count_of_zero) {
  EXPECT_EQ(helps("too-few-nodes", "services = [\"switch\"]\n[central]\ncount = 1"),
            Helps{"add nodes whose `services` is \"auto\" or lists `central`"});
}

TEST(Advice, does_not_ask_for_a_router_that_is_there) {
  const std::string ping =
      "[switches.a.ports.p]\naddresses = [\"02:00:00:00:00:01\"]\n"
      "[switches.b.ports.p]\naddresses = [\"02:00:00:00:00:02\"]\n"
      "[workloads.a]\nnode = \"n1\"\nport = \"a/p\"\nip = \"10.1.0.10/24\"\n"
      "[workloads.b]\nnode = \"n1\"\nport = \"b/p\"\nip = \"10.2.0.10/24\"\n"
      "[[checks]]\nping = { from = \"a\", to = \"b\" }\n"
      "[routers.r.ports.a]\nswitch = \"a\"\nnetworks = [\"10.1.0.1/24\"]\n";
  const std::string network = "networks = [\"10.2.0.1/24\"]\n";
  const auto warnings = [&](const std::string& more) {
    EXPECT_TRUE(in_memory::load_tables(in_memory::kNode + ping + more).desired) << more;
    return helps("ping-between-networks", ping + more).size();
  };
  EXPECT_EQ(warnings(""), 1U);
  EXPECT_EQ(warnings("[routers.other.ports.b]\nswitch = \"b\"\n" + network), 1U);
  EXPECT_EQ(warnings("[routers.r.ports.b]\nswitch = \"b\"\n" + network), 0U);
  EXPECT_EQ(warnings("[routers.r.ports.b]\nname = \"rb\"\n" + network +
                     "[switches.b.ports.r]\ntype = \"router\"\noptions = { router-port = \"rb\" }"),
            0U);
}

}  // namespace
}  // namespace kiln::config::advice_test
