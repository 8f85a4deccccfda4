#include <gtest/gtest.h>

#include <string>

#include "catalog/catalog.h"
#include "config/load.h"
#include "config/load_for_test.h"

namespace kiln::config::partial_load_test {
namespace {

/// `tables` come first, so they may have keys outside any table.
Loaded load_with_hosts(const std::string& tables) {
  const in_memory::SingleFile file(tables + "\n[cluster]\nname = 'edge'\n[ca]\npassphrase.env = 'P'\n" +
                                   in_memory::kNode);
  return load_despite_networks("kiln.toml", file, file);
}

TEST(LoadDespiteNetworks, keeps_the_hosts_whatever_is_wrong_with_the_networks) {
  for (const char* mistake :
       {"[switches.a]\nsubnte = 1",
        "[switches.a]\nsubnet = 10.0.0.0/24",
        "[switches.a\n",
        "[switches.a]\n[switches.a]",
        "[switches.a]\nsubnet = \"\"\"",
        "[switches.a.ports.'p[9-1]']",
        "switches.a.router = 'none'",
        "switches.a.router = 'none",
        "[global]\noptions = {",
        "[defaults.port]\nenabled",
        "<<<<<<< ours\n[switches.a]\n=======\n[switches.b]\n>>>>>>> theirs",
        "[defaults.port]\nenabled = 3",
        "[global]\noptions = 1",
        "[workloads.w]\nnode = 'n1'\nport = 'a/b'",
        "[[checks]]\nfrom = 'x'",
        "[switches.a.ports.p]\naddresses ['unknown']",
        "[switches.a.ports.p]\naddresses: ['unknown']",
        "[switches.a]\ndns-servers = [\n  a,\n  b]",
        "[address-sets.a]\naddresses = [\n  ['10.0.0.1'],\n  [1]\n]",
        "['switches'.a]\nx = ",
        "[switch.a]",
        "switches.a]\nmtu = 1400",
        "[switches.a]\nswitches.b]",
        "<<<<<<< ours\n\n# web\n[switches.a]\n=======\n>>>>>>> theirs",
        "<<<<<<< ours\n=======\n[switches.b]\n>>>>>>> theirs",
        "<<<<<<< ours\nswitches.a.mtu = 1400\n=======\nswitches.a.mtu = 1300\n>>>>>>> theirs",
        "[defaults.node.podman]\nnetworks = ['a']\n[switches.a]\nmtu = 1",
        "[provider]\nshared-networks = ['a']\nauth = 'none'\n[switches.a]\nmtu = 1"}) {
    SCOPED_TRACE(mistake);
    const Loaded loaded = load_with_hosts(mistake);
    const Desired desired = loaded.desired.value_or(Desired{});
    EXPECT_EQ(desired.nodes.size(), 1U);
    EXPECT_FALSE(desired.network_errors.empty());
    EXPECT_FALSE(loaded.diags.has_errors());
    EXPECT_TRUE(loaded.sources.at("kiln.toml").starts_with(mistake));
  }
}

TEST(LoadDespiteNetworks, loads_valid_networks) {
  const Desired desired = load_with_hosts("[switches.a]").desired.value_or(Desired{});
  EXPECT_NE(desired.find(catalog::logical_switch(), "a"), nullptr);
  EXPECT_TRUE(desired.network_errors.empty());
}

TEST(LoadDespiteNetworks, refuses_other_errors_and_tables_that_lost_their_header) {
  for (const char* mistake : {"[nodes.n2]\naddress = 1", "[switches.a]\nnodes.n2]\naddress = '192.0.2.12'",
                              "[switches.a]\nallowed-signers = 'signers'", "[switches.a]\n[node.n2]",
                              "[switches.a]\n['nodes'.n2]\naddress = 1", "[switches.a]\n[unheard-of]",
                              "[switches.a]\n['node'.'n2']", "[switches.a]\nnode.n2]",
                              "[switches.a]\n[1nodes.n2]", "[switches.a]\nnodes.n2] # second",
                              "[ssh]\n<<<<<<< ours\n[switches.a]\n=======\nport = 2222\n>>>>>>> theirs",
                              "[switches.a]\n<<<<<<< ours\n[nodes.n2]\n=======\n>>>>>>> theirs"}) {
    const Loaded loaded = load_with_hosts(mistake);
    EXPECT_FALSE(loaded.desired) << mistake;
    EXPECT_TRUE(loaded.diags.has_errors()) << mistake;
  }
}

TEST(ChassisDigest, follows_only_the_settings_of_hosts) {
  const auto digest = [](const char* tables) {
    return load_with_hosts(tables).desired.value_or(Desired{}).chassis_digest;
  };
  EXPECT_EQ(digest(""), "146a68eb21830f155c04d6ccf80a4f2292595f21f05b09aceaf8a30b87dfcadb")
      << "deployments store it";
  EXPECT_EQ(digest("# note\n[switches.a]\n[rollout]\nbatch = 2\n[defaults.port]\nenabled = true"),
            digest(""));
  EXPECT_NE(digest("central.inactivity-probe-ms = 10000"), digest("central.inactivity-probe-ms = 20000"));
  EXPECT_NE(digest("defaults.node.datapath = 'netdev'"), digest("defaults.node.datapath = 'system'"));
}

TEST(NodeDigests, follow_the_shared_tables_but_not_other_nodes) {
  const auto digests = [](const char* tables) {
    return load_with_hosts(tables).desired.value_or(Desired{}).node_digests;
  };
  const TextMap with_more = digests("[nodes.'m[1-2]']\naddress = '192.0.2.{n+20}'");
  EXPECT_TRUE(with_more.contains("m1") && with_more.contains("m2"));
  EXPECT_EQ(with_more.at("n1"), digests("").at("n1"));
  EXPECT_NE(digests("central.inactivity-probe-ms = 10000").at("n1"), with_more.at("n1"));
  EXPECT_NE(digests("[nodes.m1]\naddress = '192.0.2.21'\nzone = 'a'").at("m1"), with_more.at("m1"));
}

}  // namespace
}  // namespace kiln::config::partial_load_test
