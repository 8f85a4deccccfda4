#include <gmock/gmock.h>

#include <chrono>
#include <string>

#include "provider/cloud.h"

namespace kiln::test::ports_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* kPorts = "Logical_Switch_Port";

struct Ports : testing::Test {
  static Json pairs(const std::string& address) {
    return {{"allowed_address_pairs", {{{"ip_address", address}}}}};
  }
  Json port_at(const std::string& address, Json attributes = Json::object()) {
    attributes["fixed_ips"] = {{{"ip_address", address}}};
    return cloud.port(subnet, attributes);
  }
  std::string parents_of(const Json& port) const {
    return cloud.key(kPorts, port, "options", "virtual-parents");
  }

  Cloud cloud;
  const Json subnet = cloud.subnet("10.0.0.0/24");
};

TEST_F(Ports, AreVirtualWhileOthersShareTheirAddress) {
  const Json first = cloud.port(subnet, pairs("10.0.0.100/32"));
  cloud.port(cloud.subnet("10.0.0.0/24"), pairs("10.0.0.100"));
  const Json shared = port_at("10.0.0.100");
  EXPECT_EQ(parents_of(shared), Cloud::id_of(first));
  const Json second = cloud.port(subnet, pairs("10.0.0.100"));
  EXPECT_THAT(parents_of(shared),
              testing::AllOf(HasSubstr(Cloud::id_of(first)), HasSubstr(Cloud::id_of(second))));
  EXPECT_EQ(cloud.column(kPorts, shared, "type").as_string(), "virtual");
  cloud.request("DELETE", "ports/" + Cloud::id_of(first));
  cloud.update("ports", second, pairs("10.0.0.0/24"));
  EXPECT_EQ(cloud.column(kPorts, shared, "type").as_string().value_or(""), "");
  EXPECT_THAT(cloud.column(kPorts, shared, "options").as_string_map(), IsEmpty());
  cloud.set(kPorts, Cloud::uuid_of(shared), {{"up", true}});  // ovn-northd has not cleared it yet
  cloud.update("ports", second, pairs("10.0.0.100"));
  EXPECT_EQ(parents_of(shared), Cloud::id_of(second));
  cloud.update("ports", second, pairs("10.0.0.0/24"));
  cloud.now += std::chrono::minutes(1);
  cloud.update("ports", second, pairs("10.0.0.100"));
  EXPECT_EQ(parents_of(shared), "") << "it is still up, so a VM uses it";
}

TEST_F(Ports, OfGuestsNeverBecomeVirtual) {
  const Json with_host = port_at("10.0.0.100", {{"binding:host_id", "n1"}});
  const Json running = port_at("10.0.0.101");
  cloud.set(kPorts, Cloud::uuid_of(running), {{"up", true}});
  const Json mutual = port_at("10.0.0.102", pairs("10.0.0.103"));
  port_at("10.0.0.103", pairs("10.0.0.102"));
  cloud.port(subnet, pairs("10.0.0.100"));
  cloud.port(subnet, pairs("10.0.0.101"));
  cloud.set(kPorts, Cloud::uuid_of(running), {{"up", false}});
  cloud.correct();
  EXPECT_EQ(parents_of(with_host) + parents_of(running) + parents_of(mutual), "");
}

TEST_F(Ports, StayVirtualWithADeviceThatIsNoGuest) {
  const Json shared = port_at("10.0.0.100");
  const Json with_device = port_at("10.0.0.101", {{"device_id", "lb-2"}});
  const Json parent = cloud.port(subnet, pairs("10.0.0.100"));
  cloud.port(subnet, pairs("10.0.0.101"));
  cloud.update("ports", shared, {{"device_id", "lb-1"}, {"device_owner", "Octavia"}});
  EXPECT_THAT(cloud.warnings, IsEmpty());
  EXPECT_THAT(cloud.differences(), IsEmpty());
  EXPECT_EQ(parents_of(shared), Cloud::id_of(parent));
  EXPECT_EQ(parents_of(with_device), "");
  cloud.update("ports", shared, {{"binding:host_id", "n1"}});
  EXPECT_THAT(cloud.warnings, ElementsAre(HasSubstr("is no longer virtual")));
  EXPECT_EQ(parents_of(shared), "");
}

TEST_F(Ports, WithoutFixedIpsSendOnlyFromTheirPairs) {
  Json attributes = pairs("10.0.0.100");
  attributes.update({{"fixed_ips", Json::array()}, {"mac_address", "02:00:00:00:00:01"}});
  EXPECT_THAT(cloud.column(kPorts, cloud.port(subnet, attributes), "port_security").as_strings(),
              testing::UnorderedElementsAre("02:00:00:00:00:01 0.0.0.0", "02:00:00:00:00:01 10.0.0.100"));
}

TEST_F(Ports, TakeNeutronsSpellings) {
  Json attributes = pairs("10.0.1.50/24");
  attributes["mac_address"] = "FA-16-3E-00-00-01";
  EXPECT_THAT(cloud.column(kPorts, port_at("10.0.0.5", attributes), "port_security").as_strings(),
              ElementsAre("fa:16:3e:00:00:01 10.0.0.5 10.0.1.50/24"));
  const Json port =
      cloud.port(cloud.subnet("fd00:77::/64"), {{"fixed_ips", {{{"ip_address", "FD00:77::BB"}}}}});
  EXPECT_THAT(cloud.list("ports", "fixed_ips=ip_address=FD00:77::BB"), ElementsAre(port));
  EXPECT_EQ(cloud.create("security-group-rules", {{"security_group_id", port["security_groups"][0]},
                                                  {"direction", "ingress"},
                                                  {"ethertype", "ipv6"}})["ethertype"],
            "IPv6");
}

TEST_F(Ports, HaveNamesInTheDomainOfTheirNetwork) {
  const Json port = port_at("10.0.0.5", {{"dns_name", "Web"}});
  EXPECT_EQ(port["dns_assignment"][0]["fqdn"], "web.openstacklocal.");
  const Json network =
      cloud.update("networks", {{"id", subnet["network_id"]}}, {{"dns_domain", "example.org."}});
  EXPECT_EQ(cloud.show("ports", port)["dns_assignment"][0]["fqdn"], "web.example.org.");
  const Uuid records = cloud.column("Logical_Switch", network, "dns_records").as_uuid().value_or(Uuid{});
  EXPECT_EQ(cloud.column("DNS", {{"id", records.text()}}, "records").as_string_map(),
            (TextMap{{"web", "10.0.0.5"},
                     {"web.example.org", "10.0.0.5"},
                     {"5.0.0.10.in-addr.arpa", "web.example.org"}}));
  for (const char* name : {"a b", "-a", "a.example.com.", "www.example"})
    EXPECT_EQ(cloud.try_update("ports", port, {{"dns_name", name}}), 400) << name;
  for (const char* domain : {"example.org", ".", "a..b.", "a_b."})
    EXPECT_EQ(cloud.try_update("networks", network, {{"dns_domain", domain}}), 400) << domain;
  EXPECT_EQ(cloud.try_create(
                "ports",
                {{"network_id", network["id"]}, {"project_id", "other"}, {"dns_name", "web.example.org."}}),
            409);
  cloud.port(subnet, {{"dns_name", "db.example.org."}, {"fixed_ips", Json::array()}});
  EXPECT_EQ(
      cloud.try_create("ports", {{"network_id", network["id"]}, {"project_id", "other"}, {"dns_name", "db"}}),
      409);
  cloud.update("ports", port, {{"dns_name", ""}});
  EXPECT_FALSE(cloud.tables().at("DNS").contains(records));
}

TEST_F(Ports, LogAttributesWithoutAnEffect) {
  cloud.port(subnet, {{"binding:profile", {{"a", "b"}}}, {"device_owner", "network:dhcp"}});
  EXPECT_THAT(cloud.warnings, ElementsAre(HasSubstr("binding:profile"), HasSubstr("device_owner")));
  cloud.create("networks", {{"admin_state_up", false}});
  EXPECT_THAT(cloud.warnings, ElementsAre(HasSubstr("admin_state_up")));
}

}  // namespace
}  // namespace kiln::test::ports_test
