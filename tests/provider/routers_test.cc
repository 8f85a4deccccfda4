#include <gmock/gmock.h>

#include <chrono>
#include <string>

#include "provider/cloud.h"

namespace kiln::test::routers_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

struct Routers : testing::Test {
  Routers() { cloud.now += std::chrono::hours(1); }
  static Json route(const char* destination, const char* nexthop) {
    return {{"destination", destination}, {"nexthop", nexthop}};
  }
  int change_routes(const std::string& verb, const Json& routes) {
    return cloud.request("PUT", "routers/" + Cloud::id_of(router) + '/' + verb + "_extraroutes",
                         {{"router", {{"routes", routes}}}});
  }
  Json floating_ip(const Json& port_id = {}) {
    return cloud.create("floatingips", {{"floating_network_id", outer["network_id"]}, {"port_id", port_id}});
  }

  Cloud cloud;
  const Json outer = cloud.external_subnet();
  const Json inner = cloud.subnet("10.0.0.0/24");
  const Json router = cloud.router(outer, inner);
  const Json port = cloud.port(inner);
};

TEST_F(Routers, PreferTheDefaultRouteOfTheUser) {
  EXPECT_EQ(change_routes("add", Json::array({route("0.0.0.0/0", "10.0.0.9")})), 200);
  EXPECT_THAT(cloud.all("Logical_Router_Static_Route", "nexthop"), ElementsAre("10.0.0.9"));
  EXPECT_EQ(change_routes("remove", {route("0.0.0.0/0", "10.0.0.9"), route("10.7.0.0/16", "10.0.0.7")}), 200);
  EXPECT_THAT(cloud.all("Logical_Router_Static_Route", "nexthop"), ElementsAre("203.0.113.1"));
  EXPECT_EQ(change_routes("add", Json::array({route("10.7.0.0/16", "192.0.2.1")})), 400);
}

TEST_F(Routers, ReachAGatewayOutsideTheSubnet) {
  cloud.update("subnets", outer, {{"gateway_ip", "198.51.100.1"}});
  EXPECT_THAT(cloud.all("Logical_Router_Static_Route", "output_port"), ElementsAre(HasSubstr("lrp")));
  EXPECT_EQ(cloud.try_update("subnets", outer, {{"gateway_ip", "203.0.113.255"}}), 400);
}

TEST_F(Routers, AreNotActiveWithoutAChassis) {
  const Json floating = floating_ip(port["id"]);
  const auto statuses = [&] {
    return cloud.show("routers", router)["status"].dump() +
           cloud.show("floatingips", floating)["status"].dump();
  };
  EXPECT_EQ(statuses(), R"("ERROR""DOWN")");
  ovsdb::Tables tables = cloud.tables();
  for (auto& [uuid, row] : tables.at("Logical_Router_Port"))
    row["status"] = ovsdb::Value::string_map({{"hosting-chassis", "n1"}});
  cloud.replace_tables(tables);
  EXPECT_EQ(statuses(), R"("ACTIVE""ACTIVE")");
  cloud.set("Logical_Router", Cloud::uuid_of(router), {{"nat", {}}});
  EXPECT_EQ(statuses(), R"("ACTIVE""DOWN")");
}

TEST_F(Routers, HaveTheirGatewaysInTheirZones) {
  const Json east = cloud.router(outer, cloud.subnet("10.1.0.0/24"), {{"availability_zone_hints", {"east"}}});
  EXPECT_EQ(east["availability_zones"], Json({"east"}));
  EXPECT_THAT(cloud.all("HA_Chassis", "chassis_name"), ElementsAre("n1", "n1", "n2"));
  EXPECT_EQ(cloud.try_create("routers", {{"availability_zone_hints", {"north"}}}), 404);
  EXPECT_EQ(cloud.try_create("routers", {{"availability_zone_hints", {"west"}},
                                         {"external_gateway_info", {{"network_id", outer["network_id"]}}}}),
            409);
  EXPECT_THAT(cloud.list("availability_zones", "name=east"), SizeIs(1));
}

TEST_F(Routers, ShowFloatingIpsAsPortsToAdmins) {
  const Json floating = floating_ip();
  for (const char* query : {"device_owner=network:floatingip", "fixed_ips=ip_address=203.0.113.3"})
    EXPECT_THAT(cloud.list("ports", query), ElementsAre(cloud.show("ports", floating))) << query;
  EXPECT_EQ(cloud.request("DELETE", "ports/" + Cloud::id_of(floating)), 409);
  cloud.caller.role = serve::Role::member;
  EXPECT_EQ(cloud.request("GET", "ports/" + Cloud::id_of(floating)), 404);
}

TEST_F(Routers, ForwardPortsWhileThePortHasItsAddress) {
  const Json floating = floating_ip();
  const std::string path = "floatingips/" + Cloud::id_of(floating) + "/port_forwardings";
  const Json wish{{"internal_port_id", port["id"]}, {"internal_port", 22}, {"external_port", 2222}};
  const Json forwarding = cloud.create(path, wish);
  EXPECT_EQ(cloud.key("Load_Balancer", forwarding, "vips", "203.0.113.3:2222"), "10.0.0.2:22");
  EXPECT_EQ(cloud.column("Logical_Router", router, "load_balancer").as_uuid(), Cloud::uuid_of(forwarding));
  EXPECT_EQ(cloud.try_create(path, wish), 400);
  EXPECT_EQ(cloud.try_update("floatingips", floating, {{"port_id", port["id"]}}), 409);
  EXPECT_EQ(cloud.try_update("routers", router, {{"external_gateway_info", nullptr}}), 409);
  EXPECT_EQ(cloud.request("DELETE", "floatingips/" + Cloud::id_of(floating)), 409);
  EXPECT_EQ(cloud.request("GET", "floatingips/" + Cloud::id_of(floating_ip()) + "/port_forwardings/" +
                                     Cloud::id_of(forwarding)),
            404);
  cloud.update("ports", port, {{"fixed_ips", {{{"ip_address", "10.0.0.77"}}}}});
  EXPECT_THAT(cloud.list(path), IsEmpty());
  EXPECT_TRUE(cloud.show("floatingips", floating)["router_id"].is_null());
}

TEST_F(Routers, TranslateTheNetworksBehindThemOnlyOnRequest) {
  change_routes("add", {route("10.2.1.0/24", "10.0.0.9"), route("192.0.2.0/24", "203.0.113.9")});
  EXPECT_THAT(cloud.all("NAT", "logical_ip"), ElementsAre("10.0.0.0/24"));
  EXPECT_THAT(cloud.store().settings().shared, testing::Not(HasSubstr("indirect")));
  ProviderSpec spec = Cloud::usual_spec();
  spec.indirect_snat = true;
  cloud.restart(spec);
  EXPECT_THAT(cloud.all("NAT", "logical_ip"), ElementsAre("10.0.0.0/24", "10.2.1.0/24"));
  change_routes("remove", Json::array({route("10.2.1.0/24", "10.0.0.9")}));
  EXPECT_THAT(cloud.all("NAT", "logical_ip"), ElementsAre("10.0.0.0/24"));
}

TEST_F(Routers, WithTheGatewayOfTheSubnetCarryItsFloatingIps) {
  const Json other = cloud.router(outer, cloud.subnet("10.1.0.0/24"));
  const Json theirs = cloud.list("subnets", "cidr=10.1.0.0/24").at(0);
  const auto attach = [&](const Json& to, const Json& subnet) {
    EXPECT_EQ(cloud.request("PUT", "routers/" + Cloud::id_of(to) + "/add_router_interface",
                            {{"port_id", cloud.port(subnet)["id"]}}),
              200);
  };
  attach(router, theirs);
  attach(other, inner);
  EXPECT_EQ(floating_ip(port["id"])["router_id"], router["id"]);
  EXPECT_EQ(floating_ip(cloud.port(theirs)["id"])["router_id"], other["id"]);
}

TEST_F(Routers, RevealNothingAboutThePortsOfOtherProjects) {
  const auto forwarding_to = [](const Json& target) {
    return Json{{"external_port", 2222}, {"internal_port", 22}, {"internal_port_id", target["id"]}};
  };
  const auto path_of = [](const Json& floating) {
    return "floatingips/" + Cloud::id_of(floating) + "/port_forwardings";
  };
  const Json associated = cloud.port(inner);
  floating_ip(associated["id"]);
  cloud.create(path_of(floating_ip()), forwarding_to(port));
  cloud.caller = {.user = "alice", .project = "alice", .role = serve::Role::member};
  const Json own = floating_ip();
  EXPECT_EQ(cloud.try_update("floatingips", own, {{"port_id", port["id"]}}), 404);
  EXPECT_EQ(cloud.try_create(path_of(own), forwarding_to(associated)), 404);
}

TEST_F(Routers, KeepAnAddressOnEachPort) {
  const Json ports = cloud.list("ports", "device_id=" + Cloud::id_of(router));
  ASSERT_THAT(ports, SizeIs(2));
  for (const Json& own : ports)
    EXPECT_EQ(cloud.try_update("ports", own, {{"fixed_ips", Json::array()}}), 409);
}

TEST_F(Routers, KeepTheAddressThatAFloatingIpLeadsTo) {
  const Json floating = floating_ip(port["id"]);
  Json addresses = {{{"ip_address", "10.0.0.77"}}};
  EXPECT_EQ(cloud.try_update("ports", port, {{"fixed_ips", addresses}}), 400);
  addresses.push_back(port["fixed_ips"][0]);
  cloud.update("ports", port, {{"fixed_ips", addresses}});
  EXPECT_EQ(cloud.show("floatingips", floating)["port_id"], port["id"]);
}

TEST_F(Routers, DoNotNeedTheAutomaticIpv6AddressOfAPortForItsFloatingIp) {
  floating_ip(port["id"]);
  const Json slaac =
      cloud.subnet("fd00:11::/64", {{"network_id", inner["network_id"]}, {"ipv6_address_mode", "slaac"}});
  EXPECT_EQ(cloud.request("DELETE", "subnets/" + Cloud::id_of(slaac)), 204);
}

TEST_F(Routers, MayHaveTheFirstAddressOfAnIpv6Subnet) {
  const Json subnet = cloud.subnet("fd00:11::/64", {{"gateway_ip", "fd00:11::"}});
  cloud.router(outer, subnet);
  EXPECT_THAT(cloud.all("Logical_Router_Port", "networks"), testing::Contains("fd00:11::/64"));
  EXPECT_EQ(cloud.port(subnet)["fixed_ips"][0]["ip_address"], "fd00:11::1");
  EXPECT_EQ(cloud.try_update("subnets", cloud.subnet("10.5.0.0/24"), {{"gateway_ip", "10.5.0.0"}}), 400);
}

}  // namespace
}  // namespace kiln::test::routers_test
