#include "resources/bgp/bgp.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>

#include "base/source_path_for_test.h"
#include "catalog/catalog.h"
#include "pki/digest.h"
#include "resources/bgp/seen.h"
#include "resources/resource_for_test.h"
#include "resources/shell.h"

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
  const std::string path = source_directory() + "/tests/golden/bgp/" + name + ".conf";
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

BgpLinkSpec numbered_link() {
  return {.addresses = {"10.0.2.2/29", "2001:db8:2::2/64"},
          .peers = {{"10.0.2.1", 65000}, {"10.0.2.3", 4200000000}, {"2001:db8:2::1", 65000}}};
}

TEST(Bgp, numbered_peers_are_configured_beside_an_unnumbered_one_and_read_back) {
  for (const std::string daemon : kBgpDaemons) {
    NodeSpec node = speaker(daemon);
    node.bgp.links["eth2"] = numbered_link();
    const std::string text = bgp_configuration("edge", node, 65001, "10.3");
    expect_golden(daemon + "-numbered", text);
    node.bgp.links["eth2"].peers.clear();
    read_bgp_configuration(text, node);
    EXPECT_TRUE(node.bgp.peers.empty());
    EXPECT_EQ(bgp_configuration("edge", node, node.bgp.asn.value_or(0), "10.3"), text);
  }
}

TEST(Bgp, each_numbered_peer_has_its_own_session_and_bfd_state) {
  const BgpSeen seen = read_bgp("bird",
                                "says kiln_eth2_10_0_2_1 BGP --- up 10:00:05.2 Established\n"
                                "says   BGP state: Established\nsays   Neighbor address: 10.0.2.1%veth2-bgp\n"
                                "says kiln_eth2_10_0_2_3 BGP --- start 10:00:05.2 Active\n"
                                "says   BGP state: Active\nsays   Neighbor address: 10.0.2.3%veth2-bgp\n"
                                "says 10.0.2.1 veth2-bgp Up\nsays 10.0.2.3 veth2-bgp Down\n");
  NodeSpec node = speaker("bird");
  node.bgp.links["eth2"] = numbered_link();
  std::string text;
  for (const BgpSession& session : seen.all_of(bgp_links("edge", node).front()))
    text += session.peer + ' ' + session.state + ' ' + session.bfd + '\n';
  EXPECT_EQ(text, "10.0.2.1 Established Up\n10.0.2.3 Active Down\n2001:db8:2::1 unknown \n");
}

TEST(Bgp, graceful_restart_is_read_back_as_off_by_default) {
  for (const char* daemon : kBgpDaemons) {
    NodeSpec read = speaker(daemon);
    read_bgp_configuration(bgp_configuration("edge", speaker(daemon), 65001, "10.3"), read);
    EXPECT_FALSE(read.bgp.graceful_restart) << daemon;
  }
}

TEST(Bgp, a_released_configuration_keeps_its_helper_mode_until_graceful_restart_was_on) {
  for (const char* daemon : kBgpDaemons) {
    NodeSpec node = speaker(daemon);
    const std::string text = bgp_configuration("edge", node, 65001, "10.3");
    std::string released = text;
    const std::size_t line = text.rfind('\n', text.find(" graceful"));
    released.erase(line, text.find('\n', line + 1) - line);
    EXPECT_EQ(keep_deployed_text(text, node.bgp, released), released);
    EXPECT_EQ(keep_deployed_text(text, node.bgp, text), text);
    node.bgp.places.keys["graceful-restart"].line = 1;
    EXPECT_EQ(keep_deployed_text(text, node.bgp, released), released) << "that release had the key too";
    node.bgp.graceful_restart = true;
    EXPECT_EQ(keep_deployed_text(text, node.bgp, bgp_configuration("edge", node, 65001, "10.3")), text);
  }
}

TEST(Bgp, a_released_bird_gets_the_short_scan_time_with_its_next_change) {
  const NodeSpec node = speaker("bird");
  const std::string text = bgp_configuration("edge", node, 65001, "3.1");
  std::string released = text;
  for (int family = 0; family < 2; ++family) released.erase(released.find("scan time 2; "), 13);
  EXPECT_EQ(keep_deployed_text(text, node.bgp, ""), text);
  EXPECT_EQ(keep_deployed_text(text, node.bgp, "# header\n" + released), released);
  const std::string changed = bgp_configuration("edge", node, 65002, "3.1");
  EXPECT_EQ(keep_deployed_text(changed, node.bgp, "# header\n" + released), changed);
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

TEST(Bgp, exported_prefixes_are_written_as_in_the_routing_table) {
  const BgpSeen seen = read_bgp("frr",
                                "exports 0.0.0.0/0\nexports 203.0.113.1/32\nexports 10.0.0.0/8\n"
                                "exports 2001:db8::/32\nexports 2001:db8::1/128\n");
  EXPECT_EQ(seen.exported,
            (std::set<std::string>{"default", "203.0.113.1", "10.0.0.0/8", "2001:db8::/32", "2001:db8::1"}));
}

Bench gateways(int count) {
  Bench bench(count);
  for (auto& [name, node] : bench.desired.nodes) {
    node.bgp.interfaces = {"eth2"};
    node.bgp.vrf = 10;
  }
  return bench;
}

TEST(Bgp, a_link_that_becomes_unnumbered_loses_only_the_addresses_that_kiln_added) {
  Bench bench = gateways(1);
  bench.desired.nodes.at("n1").bgp.links["eth2"] = numbered_link();
  bench.lack_all(vrf_id("n1"));
  bench.put_files(vrf_id("n1"));
  HostSeen host;
  host.links.push_back({"veth2-bgp", "", true, 1500, {"10.0.2.2/29", "10.9.9.9/24"}});
  bench.see("n1", HostLook{}, host);
  bench.see("n1", VrfLook{10}, TextSeen{"vrf kilnvrf 10\n"});
  const auto removed = [&] {
    std::string text;
    for (const Step& step : bench.planned(vrf_id("n1")))
      for (const Action& action : step.actions)
        if (const auto* removal = std::get_if<RemoveAddress>(&action)) text += removal->address;
    return text;
  };
  EXPECT_EQ(removed(), "10.9.9.9/24");
  bench.desired.nodes.at("n1").bgp.links.clear();
  EXPECT_EQ(removed(), "10.0.2.2/29");
}

TEST(Bgp, only_a_node_with_a_numbered_link_resolves_all_ipv6_next_hops) {
  Bench bench = gateways(1);
  const auto script = [&] {
    bench.lack_all(vrf_id("n1"));
    bench.put_files(vrf_id("n1"));
    return bench.facts.seen<FileSeen>("n1", FileLook{kBgpLinksPath})->content;
  };
  EXPECT_TRUE(script().contains("neighbour delete &"));
  bench.desired.nodes.at("n1").bgp.links["eth2"] = numbered_link();
  EXPECT_TRUE(script().contains("neighbour flush to &"));
  EXPECT_FALSE(script().contains("fe80:"));
}

TEST(Bgp, a_released_script_for_the_links_is_kept) {
  EXPECT_EQ(pki::sha256(earlier_links_script(shell::bgp_links)),
            "c8c335a4df9b0937c0503c142049f960654a0aef1165395bf453b9fbf46972cf");
  Bench bench = gateways(1);
  bench.lack_all(vrf_id("n1"));
  bench.put_files(vrf_id("n1"));
  bench.see("n1", HostLook{}, HostSeen{});
  bench.see("n1", VrfLook{10}, TextSeen{"vrf kilnvrf 10\n"});
  const std::string released =
      earlier_links_script(bench.facts.seen<FileSeen>("n1", FileLook{kBgpLinksPath})->content);
  bench.see("n1", FileLook{kBgpLinksPath}, file(released));
  EXPECT_FALSE(bench.verdict(vrf_id("n1")).contains(kBgpLinksPath));
  bench.see("n1", FileLook{kBgpLinksPath}, file(released + "# by hand\n"));
  EXPECT_TRUE(bench.verdict(vrf_id("n1")).contains(kBgpLinksPath));
}

TEST(Bgp, an_assigned_as_number_must_differ_from_that_of_a_peer) {
  Bench bench = gateways(1);
  bench.desired.nodes.at("n1").bgp.links["eth2"] = numbered_link();
  bench.desired.bgp.asn_range = "4200000000-4200000009";
  Diags diags;
  check_bgp_hosts(Context(bench.desired, bench.placement, bench.facts), diags);
  ASSERT_EQ(diags.all().size(), 1U);
  EXPECT_EQ(diags.all().front().message,
            "n1 gets AS 4200000000 from `asn-range`, but its peer 10.0.2.3 has that number");
}

/// The problems of a gateway with an established session, whose VRF has two addresses and a default route of
/// OVN.
std::vector<std::string> problems_exporting(const std::string& exports) {
  Bench bench = gateways(1);
  bench.see("n1", UnitLook{"ovn-controller.service"}, running());
  bench.see("n1", VrfLook{10},
            TextSeen{"vrf kilnvrf 10\nroute 6 default proto 84\nroute 6 203.0.113.1 proto 84\n"
                     "route 6 203.0.113.2 proto 84\n"});
  bench.see("n1", BgpLook{"bird"},
            TextSeen{"says kiln_eth2 BGP --- up 10:00:05.2 Established\nsays   BGP state: Established\n" +
                     exports});
  std::vector<Finding> troubles;
  add_bgp_troubles(Context(bench.desired, bench.placement, bench.facts), troubles);
  std::vector<std::string> problems;
  for (const Finding& trouble : troubles) problems.push_back(trouble.evidence);
  return problems;
}

TEST(Bgp, a_route_of_ovn_that_the_daemon_does_not_export_is_a_problem) {
  using Lines = std::vector<std::string>;
  EXPECT_EQ(problems_exporting(""), Lines{"bird does not advertise 203.0.113.1 and 1 more to any peer"});
  EXPECT_EQ(problems_exporting("exports 203.0.113.1/32\n"),
            Lines{"bird does not advertise 203.0.113.2 to any peer"});
  EXPECT_EQ(problems_exporting("exports 203.0.113.1/32\nexports 203.0.113.2/32\n"), Lines{});
}

TEST(Bgp, an_ipv6_next_hop_of_a_numbered_link_needs_a_mac_binding) {
  Bench bench = gateways(1);
  bench.desired.nodes.at("n1").bgp.links["eth2"] = numbered_link();
  bench.see("n1", UnitLook{"ovn-controller.service"}, running());
  bench.see("n1", VrfLook{10},
            TextSeen{"vrf kilnvrf 10\nroute default via 10.0.2.1 dev veth2-bgp proto 12\n"
                     "route default via 2001:db8:2::1 dev veth2-bgp proto 12\n"});
  std::map<std::string, ovsdb::Table> tables;
  tables["Datapath_Binding"][row(1)] = {{"external_ids", ids({{"name", "bgp.n1"}})}};
  tables["Learned_Route"][row(2)] = {{"datapath", row(1)}, {"nexthop", "10.0.2.1"}};
  tables["Learned_Route"][row(3)] = {{"datapath", row(1)}, {"nexthop", "2001:db8:2::1"}};
  const auto problems = [&] {
    for (const Probe& probe : probes_of_bgp(bench.desired))
      if (const auto* look = std::get_if<RowsLook>(&probe.look))
        bench.see(kCluster, *look, RowsSeen(tables[look->table]));
    std::vector<Finding> troubles;
    add_bgp_troubles(Context(bench.desired, bench.placement, bench.facts), troubles);
    std::string text;
    for (const Finding& trouble : troubles) text += trouble.evidence;
    return text;
  };
  EXPECT_EQ(problems(),
            "OVN has no MAC_Binding for 2001:db8:2::1 on eth2, so it drops traffic to that next hop");
  tables["MAC_Binding"][row(4)] = {{"logical_port", "bgp.n1.eth2"}, {"ip", "2001:db8:2::1"}};
  EXPECT_EQ(problems(), "");
}

TEST(Bgp, a_prefix_limit_that_other_gateways_can_reach_is_a_warning) {
  Bench bench = gateways(2);
  bench.desired.row(catalog::logical_router(), "bgp.n1");
  for (const std::string address : {"203.0.113.1", "203.0.113.2", "2001:db8::1"})
    bench.desired.row(catalog::static_route(), "bgp.n1/" + address)["ip-prefix"] = address;
  const auto warnings = [&] { return warnings_of_bgp(Context(bench.desired, bench.placement, bench.facts)); };
  BgpSpec& second = bench.desired.nodes.at("n2").bgp;
  bench.desired.nodes.at("n1").bgp.max_prefixes = 1;
  second.max_prefixes = 3;
  EXPECT_TRUE(warnings().empty());
  second.max_prefixes = 2;
  EXPECT_EQ(
      warnings(),
      std::set<std::string>{
          "other gateways advertise 2 prefixes, and `max-prefixes` of n2 is 2: if a peer passes them on, "
          "this node may exceed the limit and shut the session down; set `import` or raise `max-prefixes`"});
  second.import = {"0.0.0.0/0"};
  EXPECT_TRUE(warnings().empty());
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
