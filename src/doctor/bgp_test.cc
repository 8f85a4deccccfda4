#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <string>

#include "doctor/checks.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/look.h"
#include "model/run_input.h"
#include "survey/status.h"
#include "survey/status_parts.h"

namespace kiln::doctor::bgp_test {
namespace {

using Prefixes = std::set<std::string>;

/// What status reports as advertised by a node whose VRF has two routes of OVN.
std::optional<Prefixes> advertised(const std::string& daemon, const std::optional<std::string>& answer) {
  RunInput desired;
  NodeSpec& node = desired.nodes["n1"];
  node.name = "n1";
  node.bgp.interfaces = {"eth2"};
  node.bgp.vrf = 10;
  node.bgp.daemon = daemon;
  Facts facts;
  facts.set(
      {"n1", VrfLook{10}},
      Seen{TextSeen{"route 6 203.0.113.1 proto 84 metric 1000\nroute 6 203.0.113.2 proto 84 metric 1000\n"}});
  if (answer) facts.set({"n1", BgpLook{daemon}}, Seen{TextSeen{*answer}});
  const auto routes = survey::bgp_of(desired, facts).at(0).vrf;
  return routes ? std::optional(routes->advertised) : std::nullopt;
}

TEST(BgpStatus, advertised_is_what_the_daemon_exports) {
  EXPECT_EQ(advertised("bird", "exports 203.0.113.2/32\n"), Prefixes{"203.0.113.2"});
  EXPECT_EQ(advertised("frr", "file 640 frr\n"), Prefixes{});
}

TEST(BgpStatus, advertised_is_unknown_if_the_daemon_could_not_be_queried) {
  EXPECT_EQ(advertised("bird", std::nullopt), std::nullopt);
}

TEST(BgpStatus, advertised_is_what_ovn_offers_to_an_unmanaged_daemon) {
  EXPECT_EQ(advertised("none", std::nullopt), (Prefixes{"203.0.113.1", "203.0.113.2"}));
}

/// The warnings for a node whose VRF has these routes, and an address of each family from OVN.
std::string warnings(const std::string& routes, const std::string& state = "Established") {
  RunInput desired;
  NodeSpec& node = desired.nodes["n1"];
  node.name = "n1";
  node.bgp.interfaces = {"eth2"};
  node.bgp.vrf = 10;
  Facts facts;
  facts.set({.host = "n1", .look = VrfLook{10}},
            Seen{TextSeen{"route 6 203.0.113.1 proto 84 metric 1000\n"
                          "route 6 2001:db8::/64 dev lo proto 84 metric 1000 pref medium\n" +
                          routes}});
  facts.set({.host = "n1", .look = BgpLook{"bird"}},
            Seen{TextSeen{"says kiln_eth2 BGP --- up 10:00:00\nsays   BGP state: " + state + '\n'}});
  std::string text;
  const resources::Placement placement;
  const resources::Context context(desired, placement, facts);
  Examination found;
  judge_bgp({context, {}, true, {}}, found);
  for (const Finding& warning : found.findings)
    if (warning.severity == Health::warn)
      text += warning.evidence.substr(0, warning.evidence.find(", so")) + '\n';
  return text;
}

TEST(BgpWarnings, each_advertised_family_needs_a_learned_route) {
  const std::string v4 = "route default via inet6 fe80::91 dev veth2-bgp proto 12 metric 32\n";
  const std::string v6 = "route default via fe80::91 dev veth2-bgp proto 12 metric 32 pref medium\n";
  EXPECT_EQ(warnings(v4 + v6), "");
  EXPECT_EQ(warnings(v4), "n1 advertises 2001:db8::/64, but has learned no IPv6 route\n");
  EXPECT_EQ(warnings(v6), "n1 advertises 203.0.113.1, but has learned no IPv4 route\n");
  EXPECT_EQ(warnings("", "Active"), "");
}

}  // namespace
}  // namespace kiln::doctor::bgp_test
