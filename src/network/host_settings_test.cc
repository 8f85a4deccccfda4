#include "network/host_settings.h"

#include <gtest/gtest.h>

#include <algorithm>
#include "network/rows_for_test.h"
#include "network/rules.h"

namespace kiln::network::host_settings_test {
namespace {

using Texts = TestNetwork::Texts;

Ip ip(const char* text) {
  return Ip::parse(text).value_or(Ip{});
}
Prefix prefix(const char* text) {
  return Prefix::parse(text).value_or(Prefix{});
}

/// A dual-stack port with DHCP behind a router. Each test runs on the configuration and on its rows.
class HostSettingsTest : public testing::TestWithParam<bool> {
 protected:
  HostSettingsTest() {
    network_.attach("s", {"10.0.1.1/24", "fd00:1::1/64"}, "02:00:00:00:01:01");
    offer({{"router", "10.0.1.1"}});
    network_.add(catalog::logical_switch_port(), "s/a",
                 {{"addresses", Texts{"02:00:00:00:00:11 10.0.1.11 fd00:1::11"}}, {"dhcpv4-options", "d"}});
  }

  void offer(const TextMap& options, const char* cidr = "10.0.1.0/24") {
    network_.add(catalog::dhcp_options(), "d", {{"cidr", cidr}, {"options", options}});
  }
  void advertise(TextMap settings) {
    settings["address_mode"] = "slaac";
    network_.add(catalog::logical_router_port(), "r/s", {{"ipv6-ra-configs", settings}});
  }
  void read() {
    const Model& model = network_.model(GetParam());
    const Row& port = *model.find(catalog::logical_switch_port(), "s/a");
    SwitchHosts hosts(model, *port.parent);
    settings_ = hosts.settings_of(port);
    learned_ = hosts.learned_addresses(port);
    resolver_ = hosts.learned_resolver(port);
  }

  TestNetwork network_;
  HostSettings settings_;
  std::vector<HostAddress> learned_;
  std::optional<Ip> resolver_;
};
INSTANTIATE_TEST_SUITE_P(IsLive, HostSettingsTest, testing::Bool());

TEST_P(HostSettingsTest, a_static_guest_gets_the_router_ports_and_the_overlay_mtu) {
  read();
  EXPECT_EQ(settings_.addresses, (std::vector{prefix("10.0.1.11/24"), prefix("fd00:1::11/64")}));
  EXPECT_EQ(settings_.gateways, (std::vector{ip("10.0.1.1"), ip("fd00:1::1")}));
  EXPECT_EQ(settings_.mtu, kOverlayMtu);
  EXPECT_EQ(learned_.at(0).mtu, std::nullopt) << "nothing tells the guest";
  EXPECT_EQ(learned_.at(1).routes, std::nullopt);
}

TEST_P(HostSettingsTest, static_and_learned_settings_have_one_mtu_and_one_prefix_length) {
  offer({{"mtu", "1300"}, {"netmask", "255.255.255.248"}});
  advertise({{"mtu", "1400"}});
  read();
  EXPECT_EQ(settings_.mtu, 1300);
  EXPECT_EQ(settings_.addresses.at(0).length, 24);
  EXPECT_EQ(learned_.at(0).subnet, prefix("10.0.1.0/24"));
  EXPECT_EQ(learned_.at(0).mtu, 1300);
  EXPECT_EQ(learned_.at(1).mtu, 1300) << "an advertisement cannot raise the MTU of the interface";
}

TEST_P(HostSettingsTest, an_advertised_mtu_does_not_raise_that_of_the_overlay) {
  advertise({{"mtu", "1500"}});
  read();
  EXPECT_EQ(settings_.mtu, kOverlayMtu);
}

TEST_P(HostSettingsTest, an_advertised_mtu_limits_only_ipv6) {
  offer({{"mtu", "1400"}});
  advertise({{"mtu", "1280"}});
  read();
  EXPECT_EQ(learned_.at(0).mtu, 1400);
  EXPECT_EQ(learned_.at(1).mtu, 1280);
}

TEST_P(HostSettingsTest, options_for_another_network_configure_nothing) {
  offer({{"mtu", "1300"}, {"router", "10.0.2.1"}}, "10.0.2.0/24");
  read();
  EXPECT_EQ(learned_.at(0), (HostAddress{ip("10.0.1.11"), 0x020000000011, prefix("10.0.1.0/24")}));
}

TEST_P(HostSettingsTest, a_physical_network_has_no_default_mtu) {
  network_.add(catalog::logical_switch_port(), "s/out", {{"type", "localnet"}});
  read();
  EXPECT_EQ(settings_.mtu, std::nullopt);
  EXPECT_EQ(learned_.at(0).mtu, kEthernetMtu);
}

TEST_P(HostSettingsTest, classless_routes_replace_the_default_route) {
  offer({{"router", "10.0.1.1"}, {"classless_static_route", "{10.9.0.0/16,10.0.1.2, 10.8.0.0/16,0.0.0.0}"}});
  read();
  const std::vector<HostRoute> routes{{prefix("10.9.0.0/16"), ip("10.0.1.2")}, {prefix("10.8.0.0/16")}};
  EXPECT_EQ(learned_.at(0).routes, routes);
  EXPECT_EQ(settings_.routes, (std::vector{routes[0], routes[1], default_route_by(ip("fd00:1::1"))}));
}

TEST_P(HostSettingsTest, resolvers_come_from_dhcp_and_then_from_advertisements) {
  advertise({{"rdnss", "fd00::53"}, {"dnssl", "b.example"}});
  read();
  EXPECT_EQ(resolver_, ip("fd00::53"));
  offer({{"dns_server", "{192.0.2.53, 192.0.2.54}"}, {"domain_name", "\"a.example\""}});
  read();
  EXPECT_EQ(resolver_, ip("192.0.2.53"));
  EXPECT_EQ(settings_.dns_servers, (std::vector{ip("192.0.2.53"), ip("192.0.2.54")}));
  EXPECT_EQ(settings_.search_domains, (Texts{"a.example", "b.example"}));
}

TEST_P(HostSettingsTest, only_a_netmask_that_contradicts_the_subnet_is_reported) {
  for (const auto& [mask, count] : {std::pair("255.255.255.0", 0), {"255.255.0.0", 1}}) {
    offer({{"netmask", mask}});
    Report report(network_.model(GetParam()));
    check_dhcp(report);
    EXPECT_EQ(std::ranges::count(report.findings, "conflicting-netmask", &RowFinding::slug), count) << mask;
  }
}

}  // namespace
}  // namespace kiln::network::host_settings_test
