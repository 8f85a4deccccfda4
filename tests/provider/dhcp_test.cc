#include <gmock/gmock.h>

#include <string>

#include "provider/cloud.h"
#include "serve/networking/dhcp.h"

namespace kiln::test::dhcp_test {
namespace {

using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::Pair;

struct Dhcp : testing::Test {
  /// What OVN offers a new port with these options.
  TextMap offer(const Json& subnet, const TextMap& extra) {
    Json options = Json::array();
    for (const auto& [name, value] : extra)
      options.push_back({{"opt_name", name}, {"opt_value", value}, {"ip_version", subnet["ip_version"]}});
    const auto row = cloud
                         .column("Logical_Switch_Port", cloud.port(subnet, {{"extra_dhcp_opts", options}}),
                                 subnet["ip_version"] == 4 ? "dhcpv4_options" : "dhcpv6_options")
                         .as_uuid();
    return row ? cloud.column("DHCP_Options", {{"id", row->text()}}, "options").as_string_map() : TextMap();
  }

  Cloud cloud;
  const Json v4 = cloud.subnet(
      "10.0.0.0/24", {{"host_routes", {{{"destination", "10.9.0.0/16"}, {"nexthop", "10.0.0.9"}}}}});
};

TEST_F(Dhcp, AddsThePortsRoutesToThoseOfTheSubnet) {
  for (const char* value : {"10.8.0.0/16,10.0.0.8", "{10.8.0.0/16, 10.0.0.8}"})
    EXPECT_EQ(offer(v4, {{"classless-static-route", value}})["classless_static_route"],
              "{10.8.0.0/16,10.0.0.8, 10.9.0.0/16,10.0.0.9, 0.0.0.0/0,10.0.0.1}");
  EXPECT_EQ(offer(v4, {{"121", "10.9.0.0/16,10.0.0.8,0.0.0.0/0,10.0.0.7"}})["classless_static_route"],
            "{10.9.0.0/16,10.0.0.8, 0.0.0.0/0,10.0.0.7}");
  EXPECT_EQ(offer(v4, {{"router", "10.0.0.7"}})["classless_static_route"],
            "{10.9.0.0/16,10.0.0.9, 0.0.0.0/0,10.0.0.7}");
}

TEST_F(Dhcp, SendsTheAddressOfATftpServerAsText) {
  EXPECT_EQ(offer(v4, {{"tftp-server", "10.3.0.9"}})["tftp_server"], "\"10.3.0.9\"");
  const Json port{{"extra_dhcp_opts", {{{"opt_name", "66"}, {"opt_value", "10.3.0.9"}, {"ip_version", 4}}}}};
  EXPECT_EQ(serve::ExtraDhcpOptions::of(port, false, 4).options["tftp_server"], "10.3.0.9");
}

TEST_F(Dhcp, AnnouncesNoResolverForTheUnspecifiedAddress) {
  ProviderSpec spec = Cloud::usual_spec();
  spec.defaults.dns_servers = {"192.0.2.53", "2001:db8::53"};
  cloud.restart(spec);
  EXPECT_THAT(offer(v4, {}), testing::Contains(Pair("dns_server", HasSubstr("192.0.2.53"))));
  const Json without = cloud.subnet("10.1.0.0/24", {{"dns_nameservers", {"0.0.0.0"}}});
  for (const Json& subnet : {without, cloud.subnet("fd00::/64", {{"dns_nameservers", {"::"}}})})
    EXPECT_THAT(offer(subnet, {}), testing::AllOf(Not(IsEmpty()), Each(Not(testing::Key("dns_server")))));

  serve::Settings earlier = cloud.store().settings();
  earlier.defaults = 4;
  FixedRandom random;
  serve::Call call{
      .draft = serve::Draft(cloud.store()), .settings = earlier, .caller = {}, .now = {}, .random = random};
  EXPECT_THAT(serve::announcements_of(call, without).dns_servers, ElementsAre("0.0.0.0"));
}

TEST_F(Dhcp, KnowsNeutronsNamesAndNumbers) {
  EXPECT_THAT(offer(v4, {{"domain-search", "a.example, b.example"},
                         {"51", "600"},
                         {"210", "\"/boot\""},
                         {"252", "http://w/p"},
                         {"server-ip-address", "10.0.0.5"},
                         {"arp-timeout", "9"}}),
              testing::IsSupersetOf(TextMap{{"domain_search_list", "\"a.example,b.example\""},
                                            {"lease_time", "600"},
                                            {"path_prefix", "\"/boot\""},
                                            {"wpad", "\"http://w/p\""},
                                            {"next_server", "10.0.0.5"},
                                            {"arp_cache_timeout", "9"}}));
  EXPECT_THAT(cloud.warnings, IsEmpty());
  EXPECT_THAT(offer(cloud.subnet("fd00::/64"), {{"23", "[fd00::53]"}, {"59", "tftp://[fd00::5]/a"}}),
              testing::IsSupersetOf(
                  TextMap{{"dns_server", "fd00::53"}, {"bootfile_name", "\"tftp://[fd00::5]/a\""}}));
}

TEST_F(Dhcp, CanBeDisabledForAPort) {
  EXPECT_THAT(offer(v4, {{"dhcp_disabled", "true"}}), IsEmpty());
  EXPECT_THAT(offer(v4, {{"dhcp_disabled", "false"}}), Not(IsEmpty()));
}

TEST_F(Dhcp, LogsWhatOvnCannotSend) {
  EXPECT_EQ(offer(v4, {{"vendor-class", "x"}, {"mtu", "1); drop; ("}}), offer(v4, {{"ntp-server", "here"}}));
  offer(v4, {{"vendor-class", "x"}, {"mtu", "big"}});
  EXPECT_THAT(cloud.warnings, ElementsAre(HasSubstr("mtu, vendor-class")));
}

TEST_F(Dhcp, KeepsTheDefaultRouteIfThereAreTooManyRoutes) {
  Json routes;
  for (int at = 0; at < 40; ++at)
    routes.push_back({{"destination", "10.9." + std::to_string(at) + ".0/24"}, {"nexthop", "10.0.0.9"}});
  cloud.update("subnets", v4, {{"host_routes", routes}});
  EXPECT_THAT(cloud.warnings, ElementsAre(HasSubstr("255 bytes")));
  EXPECT_THAT(offer(v4, {})["classless_static_route"],
              testing::EndsWith("10.9.30.0/24,10.0.0.9, 0.0.0.0/0,10.0.0.1}"));
}

TEST_F(Dhcp, AnnouncesTheDomainOfTheNetworkWhileItHasOne) {
  const Json network{{"id", v4["network_id"]}};
  cloud.update("networks", network, {{"dns_domain", "Example.org."}});
  EXPECT_EQ(offer(v4, {})["domain_name"], "\"example.org\"");
  cloud.update("networks", network, {{"dns_domain", ""}});
  cloud.update("subnets", v4, {{"host_routes", Json::array()}});
  EXPECT_THAT(offer(v4, {}),
              Each(Pair(testing::AnyOfArray({"server_id", "server_mac", "lease_time", "router", "mtu"}),
                        testing::_)));
}

TEST_F(Dhcp, ServesTheStatefulSubnetOfAPortThatHasSeveral) {
  const Json stateless = cloud.subnet("fd00::/64", {{"ipv6_address_mode", "dhcpv6-stateless"}});
  const Json stateful = cloud.subnet("fd01::/64", {{"network_id", stateless["network_id"]}});
  const Json port = cloud.port(
      stateful, {{"fixed_ips", {{{"subnet_id", stateless["id"]}}, {{"subnet_id", stateful["id"]}}}}});
  EXPECT_EQ(cloud.column("Logical_Switch_Port", port, "dhcpv6_options").as_uuid(), Cloud::uuid_of(stateful));
}

}  // namespace
}  // namespace kiln::test::dhcp_test
