#include <gmock/gmock.h>

#include <string>

#include "provider/cloud.h"

namespace kiln::test::ovirt_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* kSwitchPorts = "Logical_Switch_Port";

struct Ovirt : testing::Test {
  Json engine_port(Json attributes = Json::object()) {
    attributes.update(
        {{"device_owner", "oVirt"}, {"port_security_enabled", true}, {"binding:host_id", "n1"}});
    return cloud.port(subnet, attributes);
  }

  Cloud cloud{Cloud::usual_spec(true)};
  const Json subnet = cloud.subnet("10.0.0.0/24", {{"gateway_ip", "10.0.0.254"}});
  const Json network{{"id", subnet["network_id"]}};
};

TEST_F(Ovirt, ASecuredPortIsFilteredAsByTheOriginal) {
  const Json port = engine_port();
  EXPECT_THAT(cloud.groups_of(port), ElementsAre("Default", "DropAll"));
  EXPECT_THAT(cloud.column(kSwitchPorts, port, "port_security").as_strings(),
              ElementsAre(port["mac_address"]));
  for (const auto& [uuid, acl] : cloud.tables().at("ACL")) EXPECT_TRUE(column(acl, "options").empty());
  cloud.update("ports", port, {{"port_security_enabled", false}});
  EXPECT_THAT(cloud.groups_of(port), ElementsAre("Default"));
  EXPECT_THAT(cloud.differences(), IsEmpty());
}

TEST_F(Ovirt, APortLeavesTheDefaultGroupOnlyIfItListedIt) {
  const Json groups{{"security_groups", {cloud.create("security-groups", {{"name", "web"}})["id"]}}};
  const Json listed = engine_port();
  cloud.update("ports", listed, groups);
  EXPECT_THAT(cloud.groups_of(listed), ElementsAre("DropAll", HasSubstr("sg_")));
  const Json unlisted = engine_port(groups);
  cloud.update("ports", unlisted, groups);
  EXPECT_THAT(cloud.groups_of(unlisted), ElementsAre("Default", "DropAll", HasSubstr("sg_")));
}

TEST_F(Ovirt, AddressesAreThoseThatOvnWouldGive) {
  cloud.set_key("Logical_Switch", Cloud::uuid_of(network), "other_config", "exclude_ips",
                "10.0.0.4 10.0.0.2..10.0.0.3");
  EXPECT_EQ(engine_port()["fixed_ips"][0]["ip_address"], "10.0.0.5");
  engine_port({{"fixed_ips", {{{"ip_address", "10.0.0.254"}}}}});
}

TEST_F(Ovirt, TakesWhatTheEnginesClientSends) {
  cloud.subnet("fd:10::/64");
  EXPECT_TRUE(cloud.subnet("10.1.0.0/24", {{"gateway_ip", ""}})["gateway_ip"].is_null());
  EXPECT_EQ(cloud.create("networks", {{"name", "n"},
                                      {"mtu", 9216},
                                      {"provider:network_type", "vlan"},
                                      {"provider:physical_network", "public"},
                                      {"provider:segmentation_id", 0}})["provider:network_type"],
            "flat");
  EXPECT_THAT(cloud.update("subnets", subnet,
                           {{"host_routes",
                             {{{"destination", "10.9.0.0/16"}, {"nexthop", "10.0.0.9"}}}}})["host_routes"],
              IsEmpty());
}

TEST_F(Ovirt, KeepsDhcpOptionsThatNoAttributeHas) {
  const TextMap options{{"server_id", "10.0.0.0"},
                        {"server_mac", "02:00:00:00:00:00"},
                        {"lease_time", "600"},
                        {"router", "10.0.0.254"},
                        {"classless_static_route", "{10.9.0.0/16,10.0.0.9}"}};
  cloud.set("DHCP_Options", Cloud::uuid_of(subnet), {{"options", ovsdb::Value::strings(options)}});
  cloud.update("subnets", subnet, {{"name", "other"}});
  EXPECT_EQ(cloud.column("DHCP_Options", subnet, "options").as_string_map(), options);
}

TEST_F(Ovirt, FollowsWhatTheOriginalHasChangedMeanwhile) {
  const Json port = engine_port();
  cloud.set_key(kSwitchPorts, Cloud::uuid_of(port), "options", "requested-chassis", "n2");
  cloud.set_key("Logical_Switch", Cloud::uuid_of(network), "external_ids", "ovirt_network_name", "renamed");
  cloud.correct();
  EXPECT_EQ(cloud.key(kSwitchPorts, port, "options", "requested-chassis"), "n2");
  EXPECT_EQ(cloud.show("ports", port)["binding:host_id"], "n2");
  EXPECT_EQ(cloud.show("networks", network)["name"], "renamed");
  cloud.set(kSwitchPorts, Cloud::uuid_of(port),
            {{"addresses", serve::text(port, "mac_address") + " 10.0.0.20"}});
  EXPECT_THAT(cloud.differences(), ElementsAre(HasSubstr("10.0.0.20")));
}

TEST_F(Ovirt, ALaterListTakesAPortOutOfGroupsThatItDoesNotShow) {
  const Json closed = engine_port({{"security_groups", Json::array()}});
  cloud.update("ports", closed, {{"port_security_enabled", true}});
  cloud.update("ports", closed, {{"security_groups", Json::array()}});
  EXPECT_THAT(cloud.groups_of(closed), ElementsAre("DropAll"));
  const Json open = engine_port();
  cloud.update("ports", open, {{"port_security_enabled", false}});
  cloud.update("ports", open,
               {{"security_groups", {cloud.create("security-groups", {{"name", "web"}})["id"]}}});
  EXPECT_THAT(cloud.groups_of(open), ElementsAre(HasSubstr("sg_")));
}

TEST_F(Ovirt, KeepsADefaultRouteAndAVlanThatTheOriginalHasSet) {
  const Json router = cloud.create(
      "routers", {{"external_gateway_info", {{"network_id", network["id"]}, {"enable_snat", false}}}});
  const Uuid route = serve::derived_uuid("route");
  const Uuid localnet = serve::derived_uuid("localnet");
  cloud.commit(
      {ovsdb::Insert{
           "Logical_Router_Static_Route", {{"ip_prefix", "0.0.0.0/0"}, {"nexthop", "10.0.0.9"}}, route, {}},
       ovsdb::Update{"Logical_Router", ovsdb::by_uuid(Cloud::uuid_of(router)), {{"static_routes", route}}},
       ovsdb::Insert{kSwitchPorts,
                     {{"name", "l"},
                      {"type", "localnet"},
                      {"tag", 21},
                      {"options", ovsdb::Value::string_map({{"network_name", "public"}})}},
                     localnet,
                     {}},
       ovsdb::Mutate{"Logical_Switch", {}, {{"ports", "insert", localnet}}}});
  cloud.update("routers", router, {{"name", "renamed"}});
  EXPECT_THAT(cloud.all("Logical_Router_Static_Route", "nexthop"), ElementsAre("10.0.0.9"));
  EXPECT_EQ(cloud.update("networks", network, {{"name", "renamed"}})["provider:segmentation_id"], 21);
  EXPECT_THAT(cloud.all(kSwitchPorts, "type"), ElementsAre("localnet", "router"));
  cloud.commit({ovsdb::Mutate{"Logical_Switch", {}, {{"ports", "delete", localnet}}}});
  cloud.restart(Cloud::usual_spec(true));
  EXPECT_THAT(cloud.all(kSwitchPorts, "type"), ElementsAre("router"));
  EXPECT_FALSE(cloud.show("networks", network).contains("provider:physical_network"));
}

TEST_F(Ovirt, CanLeaveOutTheRequestedChassis) {
  const Json port = engine_port();
  ProviderSpec spec = Cloud::usual_spec(true);
  spec.requested_chassis = false;
  cloud.restart(spec);
  EXPECT_THAT(cloud.column(kSwitchPorts, port, "options").as_string_map(), IsEmpty());
  EXPECT_EQ(cloud.show("ports", port)["binding:host_id"], "n1");
}

}  // namespace
}  // namespace kiln::test::ovirt_test
