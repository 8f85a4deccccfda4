#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <string>

#include "model/fact.h"
#include "model/look.h"
#include "model/run_input.h"
#include "survey/status.h"
#include "survey/status_parts.h"

namespace kiln::survey::status_bgp_test {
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
  const auto routes = bgp_of(desired, facts).at(0).vrf;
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

}  // namespace
}  // namespace kiln::survey::status_bgp_test
