#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/address.h"
#include "catalog/catalog.h"
#include "config/load.h"
#include "model/spec.h"

// The rows that pass an uplink's egress on when a gateway has no route.

namespace kiln::config::expand_uplink_test {
namespace {

using Lines = std::vector<std::string>;

class OneFile : public FileIo {
 public:
  explicit OneFile(std::string text) : text_(std::move(text)) {}
  Result<std::string> read(const std::string& path) const override {
    if (path != "/site/kiln.toml") return fail(ErrorCode::not_found, path);
    return text_;
  }
  Result<> write(const std::string& path, const std::string& /*content*/, unsigned /*mode*/) override {
    return fail(ErrorCode::denied, path);
  }

 private:
  std::string text_;
};

/// Loads `rest` with the BGP nodes n1 to n12.
Desired with_gateways(const std::string& rest) {
  const Loaded loaded = load("/site/kiln.toml", OneFile(R"(
[cluster]
name = "edge"
[ca]
passphrase = { env = "P" }
[nodes."n[1-12]"]
address = "192.0.2.{n}"
bgp = { interfaces = ["eth2"] }
)" + rest));
  EXPECT_FALSE(loaded.diags.has_errors());
  return loaded.desired.value_or(Desired{});
}

std::vector<const RowSpec*> rows_of(const Desired& desired, const std::string& router, const RowKind& kind) {
  const RowSpec* row = desired.find(catalog::logical_router(), router);
  return row != nullptr ? desired.rows_in(*row, kind) : std::vector<const RowSpec*>{};
}

int priority_of(const RowSpec& row) {
  return std::get<std::optional<int>>(row.at("priority")).value_or(0);
}

/// The router's ports whose networks contain the address. OVN sends a rerouted packet out of the first.
std::vector<const RowSpec*> ports_towards(const Desired& desired, const std::string& router,
                                          const std::string& address) {
  std::vector<const RowSpec*> ports;
  const auto hop = IpAddress::parse(address);
  for (const RowSpec* port : rows_of(desired, router, catalog::logical_router_port()))
    for (const std::string& text : port->texts("networks"))
      if (const auto network = IpInterface::parse(text); hop && network && network->contains(*hop))
        ports.push_back(port);
  return ports;
}

/// Follows a packet of `router` that the gateway router of `node` has no route for. Returns the nodes that
/// can receive it, in order of priority.
std::vector<std::string> next_nodes(const Desired& desired, const std::string& router,
                                    const std::string& node) {
  const std::string gateway = "bgp." + node;
  const std::string match =
      "inport == \"uplink." + router + '.' + node + "\" && outport == \"" + gateway + ".no-route\"";
  std::string hop;
  for (const RowSpec* policy : rows_of(desired, gateway, catalog::router_policy()))
    if (policy->text("match") == match) hop = policy->texts("nexthops").at(0);
  const std::vector<const RowSpec*> out = ports_towards(desired, gateway, hop);
  if (out.size() != 1) return {};
  std::map<int, std::string> by_priority;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_router_port()))
    for (const std::string& network : port.texts("networks"))
      if (port.text("switch") == out[0]->text("switch") && network.starts_with(hop + '/'))
        for (const RowSpec* member :
             desired.rows_in(*desired.find(catalog::ha_chassis_group(), port.text("ha-chassis-group")),
                             catalog::ha_chassis()))
          by_priority[-priority_of(*member)] = member->text("chassis-name");
  std::vector<std::string> nodes;
  nodes.reserve(by_priority.size());
  for (const auto& [priority, name] : by_priority) nodes.push_back(name);
  return nodes;
}

std::vector<std::string> routes_of(const Desired& desired, const std::string& router) {
  std::vector<std::string> lines;
  for (const RowSpec* route : rows_of(desired, router, catalog::static_route()))
    lines.push_back(
        (route->text("policy") == "src-ip" ? "from " : "to ") + route->text("ip-prefix") + " via " +
        (route->text("output-port").empty() ? route->text("nexthop") : route->text("output-port")));
  return lines;
}

std::vector<std::string> policies_of(const Desired& desired, const std::string& router) {
  std::vector<std::string> lines;
  for (const RowSpec* policy : rows_of(desired, router, catalog::router_policy()))
    lines.push_back(std::to_string(priority_of(*policy)) + ' ' + policy->text("match") + ": " +
                    policy->text("action"));
  return lines;
}

TEST(UplinkFallback, leads_to_later_nodes_only) {
  const Desired desired = with_gateways("[[routers.r1.uplink]]\nbgp = [\"n3\", \"n1\", \"n2\"]\n");
  EXPECT_EQ(next_nodes(desired, "r1", "n3"), (Lines{"n1", "n2"}));
  EXPECT_EQ(next_nodes(desired, "r1", "n1"), (Lines{"n2"}));
  EXPECT_EQ(routes_of(desired, "bgp.n2"), Lines{});
  EXPECT_EQ(policies_of(desired, "bgp.n2"), Lines{});
}

TEST(UplinkFallback, takes_unrouted_packets_of_the_uplink_and_drops_the_others) {
  const Desired desired = with_gateways("[[routers.r1.uplink]]\nbgp = [\"n1\", \"n2\"]\n");
  EXPECT_EQ(routes_of(desired, "bgp.n1"),
            (Lines{"from 0.0.0.0/0 via bgp.n1.no-route", "from ::/0 via bgp.n1.no-route"}));
  EXPECT_EQ(policies_of(desired, "bgp.n1"),
            (Lines{R"(10 outport == "bgp.n1.no-route": drop)",
                   R"(20 inport == "uplink.r1.n1" && outport == "bgp.n1.no-route": reroute)"}));
  EXPECT_EQ(routes_of(desired, "fallback.r1.n1"),
            (Lines{"to 0.0.0.0/0 via fd6b:696c:6e00::2", "to ::/0 via fd6b:696c:6e00::2"}));
}

TEST(UplinkFallback, keeps_the_uplinks_of_one_node_apart) {
  const Desired desired = with_gateways(R"(
[routers]
r1.uplink = [{ bgp = ["n1", "n2"] }]
r2.uplink = [{ bgp = ["n1", "n3"] }]
r3.uplink = [{ bgp = ["n2", "n1"] }]
)");
  EXPECT_EQ(next_nodes(desired, "r1", "n1"), (Lines{"n2"}));
  EXPECT_EQ(next_nodes(desired, "r2", "n1"), (Lines{"n3"}));
  EXPECT_EQ(next_nodes(desired, "r3", "n2"), (Lines{"n1"}));
  EXPECT_EQ(next_nodes(desired, "r3", "n1"), Lines{});
}

TEST(UplinkFallback, runs_on_the_next_eight_nodes_at_most) {
  const Desired desired = with_gateways(R"(
[[routers.r1.uplink]]
bgp = ["n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9", "n10"]
)");
  EXPECT_EQ(next_nodes(desired, "r1", "n1"), (Lines{"n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9"}));
  EXPECT_EQ(next_nodes(desired, "r1", "n9"), (Lines{"n10"}));
}

TEST(UplinkFallback, skips_a_node_that_is_being_removed) {
  const Desired desired = with_gateways(R"(
[nodes.old]
address = "192.0.2.99"
state = "absent"
bgp = { interfaces = ["eth2"] }
[routers]
r1.uplink = [{ bgp = ["n1", "old", "n2"] }]
r2.uplink = [{ bgp = ["n3", "old"] }]
)");
  EXPECT_EQ(next_nodes(desired, "r1", "n1"), (Lines{"n2"}));
  EXPECT_EQ(policies_of(desired, "bgp.n3"), Lines{});
}

TEST(UplinkFallback, leaves_a_family_to_an_advertised_default_route) {
  const Desired desired = with_gateways(R"(
[bgp]
advertise = ["default"]
[routers.r1]
ports.inside.networks = ["172.16.0.1/24"]
routes.out = { ip-prefix = "0.0.0.0/0", nexthop = "172.16.0.2" }
uplink = [{ bgp = ["n1", "n2"] }]
)");
  EXPECT_EQ(routes_of(desired, "bgp.n1"),
            (Lines{"from ::/0 via bgp.n1.no-route", "to 0.0.0.0/0 via uplink.r1.n1"}));
}

}  // namespace
}  // namespace kiln::config::expand_uplink_test
