#include <gmock/gmock.h>

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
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

/// One object of each kind whose record follows oVirt's provider.
struct OvirtRows : Ovirt {
  using Edit = std::function<void()>;

  Uuid row_named(const char* table, const char* column_name, const std::string& value) const {
    for (const auto& [uuid, row] : cloud.tables().at(table))
      if (column(row, column_name).as_string() == value) return uuid;
    ADD_FAILURE() << "no row has " << value;
    return {};
  }
  Edit set(const char* table, const Uuid& uuid, const ovsdb::Row& columns) {
    // NOLINTNEXTLINE(bugprone-exception-escape): moving the lambda copies its constant captures
    return [=, this] { cloud.set(table, uuid, columns); };
  }
  Edit set_id(const char* table, const Json& object, const char* key, const std::string& value) {
    return [=, this] { cloud.set_key(table, Cloud::uuid_of(object), "external_ids", key, value); };
  }
  Edit mutate(const char* table, const Uuid& uuid, const ovsdb::Mutation& mutation) {
    // NOLINTNEXTLINE(bugprone-exception-escape): as above
    return [=, this] { cloud.commit({ovsdb::Mutate{table, ovsdb::by_uuid(uuid), {mutation}}}); };
  }
  Edit remove_id(const char* table, const Json& object, const char* key) {
    return mutate(table, Cloud::uuid_of(object), {"external_ids", "delete", key});
  }
  Json records() {
    cloud.store().reset({});
    for (const auto& [table, rows] : cloud.tables())
      for (const auto& [uuid, row] : rows) cloud.store().put(table, uuid, row);
    cloud.store().end_update();
    Json all;
    for (const auto& [type, object] : {std::pair(serve::Type::network, &network),
                                       {serve::Type::network, &vlan},
                                       {serve::Type::port, &port},
                                       {serve::Type::port, &disabled},
                                       {serve::Type::router, &router},
                                       {serve::Type::security_group, &group}})
      all.push_back(cloud.store().load(type, Cloud::id_of(*object)).value().doc);
    return all;
  }

  const Json vlan = cloud.create("networks", {{"name", "vlan"},
                                              {"mtu", 1300},
                                              {"port_security_enabled", true},
                                              {"provider:network_type", "vlan"},
                                              {"provider:physical_network", "public"},
                                              {"provider:segmentation_id", 7}});
  const Json group = cloud.create("security-groups", {{"name", "web"}, {"description", "text"}});
  const Json other_group = cloud.create("security-groups", {{"name", "other"}});
  const Json port = engine_port({{"name", "nic"}, {"device_id", "vm"}, {"security_groups", {group["id"]}}});
  const Json disabled = cloud.port(subnet, {{"admin_state_up", false}, {"port_security_enabled", false}});
  const Json router = cloud.create(
      "routers", {{"name", "r"},
                  {"external_gateway_info", {{"network_id", network["id"]}, {"enable_snat", false}}},
                  {"routes", {{{"destination", "10.9.0.0/16"}, {"nexthop", "10.0.0.9"}}}}});
  const Uuid localnet = row_named(kSwitchPorts, "type", "localnet");
  const Uuid gateway = row_named(kSwitchPorts, "type", "router");
  const Uuid route = row_named("Logical_Router_Static_Route", "nexthop", "10.0.0.9");
  const Uuid port_row = Cloud::uuid_of(port);
};

TEST_F(OvirtRows, ThatTheOriginalWouldNotLeaveAreRepaired) {
  const std::map<std::string, Edit> damages{
      {"network without name", remove_id("Logical_Switch", vlan, "ovirt_network_name")},
      {"network with empty name", set_id("Logical_Switch", vlan, "ovirt_network_name", "")},
      {"network without mtu", remove_id("Logical_Switch", vlan, "mtu")},
      {"mtu that the subnet lacks", set_id("Logical_Switch", network, "mtu", "1300")},
      {"network without port security", remove_id("Logical_Switch", vlan, "ovirt_port_security")},
      {"localnet without type", set(kSwitchPorts, localnet, {{"type", ""}})},
      {"localnet without options",
       set(kSwitchPorts, localnet, {{"options", ovsdb::Value::strings(TextMap())}})},
      {"localnet with another request", set(kSwitchPorts, localnet, {{"tag_request", 8}, {"tag", 8}})},
      {"port with empty name", set_id(kSwitchPorts, port, "ovirt_nic_name", "")},
      {"port without device", remove_id(kSwitchPorts, port, "ovirt_device_id")},
      {"port without owner", remove_id(kSwitchPorts, port, "ovirt_device_owner")},
      {"port without list of groups", remove_id(kSwitchPorts, port, "ovirt_security_groups")},
      {"port that lists a group which lacks it",
       set_id(kSwitchPorts, port, "ovirt_security_groups",
              Cloud::id_of(group) + ' ' + Cloud::id_of(other_group))},
      {"disabled port", set(kSwitchPorts, port_row, {{"enabled", false}})},
      {"port without enabled", set(kSwitchPorts, Cloud::uuid_of(disabled), {{"enabled", {}}})},
      {"port security cleared", set(kSwitchPorts, port_row, {{"port_security", {}}})},
      {"port security set",
       set(kSwitchPorts, Cloud::uuid_of(disabled), {{"port_security", "02:00:00:00:00:01"}})},
      {"two chassis",
       [&] { cloud.set_key(kSwitchPorts, port_row, "options", "requested-chassis", "n1,n2"); }},
      {"dynamic without a MAC address", set(kSwitchPorts, port_row, {{"addresses", "dynamic"}})},
      {"router without name", set("Logical_Router", Cloud::uuid_of(router), {{"name", ""}})},
      {"router without the key of its gateway", remove_id("Logical_Router", router, "ovirt_gateway_port")},
      {"route with another next hop", set("Logical_Router_Static_Route", route, {{"nexthop", "10.0.0.8"}})},
      {"route with a policy", set("Logical_Router_Static_Route", route, {{"policy", "src-ip"}})},
      {"group renamed without a revision", set_id("Port_Group", group, "ovirt_sec_group_name", "new")},
      {"group without description", remove_id("Port_Group", group, "ovirt_description")}};
  const Json before = records();
  const ovsdb::Tables sound = cloud.tables();
  for (const auto& [name, damage] : damages) {
    damage();
    EXPECT_EQ(Json::diff(before, records()), Json::array()) << name;
    EXPECT_THAT(cloud.differences(), testing::Not(IsEmpty())) << name;
    cloud.correct();
    EXPECT_THAT(cloud.differences(), IsEmpty()) << name;
    EXPECT_EQ(Json::diff(before, records()), Json::array()) << name;
    cloud.replace_tables(sound);
  }
}

TEST_F(OvirtRows, ARouterKeepsAGatewayWhosePortWasDeletedByHand) {
  const Json before = records();
  mutate("Logical_Switch", Cloud::uuid_of(network), {"ports", "delete", gateway})();
  cloud.correct();
  EXPECT_EQ(Json::diff(before, records()), Json::array());
}

TEST_F(OvirtRows, ThatTheOriginalMayHaveLeftAreFollowedAndCanBeRestored) {
  const Uuid drop_all = row_named("Port_Group", "name", "DropAll");
  const std::map<std::string, std::vector<Edit>> changes{
      {R"(provider:physical_network "public" -> null)",
       {mutate("Logical_Switch", Cloud::uuid_of(vlan), {"ports", "delete", localnet})}},
      {"provider:segmentation_id 7 -> 8", {set(kSwitchPorts, localnet, {{"tag_request", {}}, {"tag", 8}})}},
      {"mtu 1442 -> 1300",
       {set_id("Logical_Switch", network, "mtu", "1300"),
        [&] { cloud.set_key("DHCP_Options", Cloud::uuid_of(subnet), "options", "mtu", "1300"); }}},
      {"admin_state_up false -> true", {set(kSwitchPorts, Cloud::uuid_of(disabled), {{"enabled", true}})}},
      {R"(device_id "vm" -> "new")", {set_id(kSwitchPorts, port, "ovirt_device_id", "new")}},
      {"port_security_enabled true -> false",
       {set(kSwitchPorts, port_row, {{"port_security", {}}}),
        mutate("Port_Group", drop_all, {"ports", "delete", port_row})}},
      {"security_groups",
       {set_id(kSwitchPorts, port, "ovirt_security_groups", Cloud::id_of(other_group)),
        mutate("Port_Group", Cloud::uuid_of(group), {"ports", "delete", port_row}),
        mutate("Port_Group", Cloud::uuid_of(other_group), {"ports", "insert", port_row})}},
      {"routes", {mutate("Logical_Router", Cloud::uuid_of(router), {"static_routes", "delete", route})}},
      {"external_gateway_info",
       {remove_id("Logical_Router", router, "ovirt_gateway_port"),
        set("Logical_Router", Cloud::uuid_of(router), {{"ports", {}}}),
        mutate("Logical_Switch", Cloud::uuid_of(network), {"ports", "delete", gateway})}},
      {R"(name "web" -> "new")",
       {set_id("Port_Group", group, "ovirt_sec_group_name", "new"),
        set_id("Port_Group", group, "ovirt_revision_number", "9")}}};
  const auto without_revisions = [&] {
    Json all = records();
    for (Json& one : all) one.erase("revision_number");
    return all;
  };
  const Json before = without_revisions();
  const ovsdb::Tables sound = cloud.tables();
  for (const auto& [attribute, edits] : changes) {
    cloud.replace_tables(sound);
    for (const Edit& edit : edits) edit();
    EXPECT_NE(without_revisions(), before) << attribute;
    const std::string shown = join(cloud.differences(), "\n") + '\n';
    EXPECT_THAT(shown, HasSubstr("attribute " + attribute));
    cloud.correct();
    const std::size_t advice = shown.find("PUT /v2.0/");
    ASSERT_NE(advice, std::string::npos) << shown;
    const std::size_t path = advice + std::string("PUT /v2.0/").size();
    const std::size_t body = shown.find(' ', path);
    EXPECT_EQ(cloud.request("PUT", shown.substr(path, body - path),
                            Json::parse(shown.substr(body, shown.find('\n', body) - body))),
              200)
        << shown << cloud.answer;
    EXPECT_EQ(Json::diff(before, without_revisions()), Json::array()) << attribute;
  }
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
