#include "resources/bgp/bgp.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>

#include "resources/bgp/seen.h"

namespace kiln::resources::bgp_test {
namespace {

NodeSpec speaker(const std::string& daemon) {
  NodeSpec node;
  node.name = "n2";
  node.address = "192.0.2.12";
  node.bgp.daemon = daemon;
  node.bgp.interfaces = {"eth2", "enp129s0f1.100"};
  node.bgp.vrf = 10;
  return node;
}

void expect_golden(const std::string& name, const std::string& text) {
  const std::string path = KILN_SOURCE_DIR "/tests/golden/bgp/" + name + ".conf";
  if (std::getenv("KILN_ACCEPT")) std::ofstream(path) << text;
  std::ifstream file(path);
  EXPECT_EQ(text, std::string(std::istreambuf_iterator<char>(file), {})) << "KILN_ACCEPT=1 writes it anew";
}

TEST(Bgp, configurations_are_the_goldens) {
  for (const auto& [daemon, version] : std::vector<std::pair<std::string, std::string>>{
           {"bird", "2.0.12"}, {"bird", "2.17.1"}, {"frr", "10.3"}}) {
    NodeSpec node = speaker(daemon);
    expect_golden(daemon + "-defaults", bgp_configuration("edge", node, 65001, version));
    node.bgp.peers = {{"eth2", "fe80::91"}, {"enp129s0f1.100", "fe80::92"}};
    node.bgp.bfd = node.bgp.ttl_security = node.bgp.graceful_restart = true;
    node.bgp.import = {"0.0.0.0/0", "10.99.0.0/16"};
    node.bgp.password = SecretReference::parse("env:KILN_BGP_PASSWORD");
    expect_golden(daemon + '-' + version, bgp_configuration("edge", node, 65001, version));
    node.bgp.hold_time_s = 31;
    node.bgp.max_prefixes = 7;
    node.bgp.advertise.emplace_back("default");
    const std::string text = bgp_configuration("edge", node, 65001, version);
    NodeSpec read = speaker(daemon);
    read_bgp_configuration(text, read);
    EXPECT_EQ(bgp_configuration("edge", read, read.bgp.asn.value_or(0), version), text);
  }
}

TEST(Bgp, names_of_links_fit_the_kernel) {
  for (const BgpLink& link : bgp_links("edge", speaker("bird")))
    for (const std::string& name : {link.bridge, link.veth, link.veth_peer})
      EXPECT_LE(name.size(), 15U) << name;
}

TEST(Bgp, the_session_of_a_link_is_the_one_that_is_established) {
  const BgpSeen seen = read_bgp("bird",
                                "says kiln_eth2 BGP --- start 10:00:00.1 Passive\n"
                                "says   BGP state: Passive\n"
                                "says kiln_eth2_1 BGP --- up 10:00:05.2 Established\n"
                                "says   BGP state: Established\n"
                                "says     Neighbor address: fe80::91%veth2-bgp\n");
  const std::vector<BgpLink> links = bgp_links("edge", speaker("bird"));
  EXPECT_TRUE(seen.of(links[0]).is_established());
  EXPECT_EQ(seen.of(links[0]).peer, "fe80::91");
  EXPECT_FALSE(seen.of(links[1]).is_established());
}

TEST(Bgp, what_is_cut_short_is_no_session_and_no_route) {
  const std::string text = "says kiln_ BGP\nsays BGP neighbor on \nsays  BGP state = \nroute via\nvrf\nroute";
  for (std::size_t size = 0; size <= text.size(); ++size) {
    for (const char* daemon : kBgpDaemons)
      for (const BgpSession& session : read_bgp(daemon, text.substr(0, size)).sessions)
        EXPECT_FALSE(session.is_established());
    EXPECT_EQ(read_vrf(text.substr(0, size)).learned, 0);
  }
}

}  // namespace
}  // namespace kiln::resources::bgp_test
