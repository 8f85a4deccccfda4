#include <fmt/format.h>
#include <gmock/gmock.h>

#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "provider/cloud.h"
#include "provider/request_stream.h"
#include "rows/columns.h"
#include "serve/networking/virtual_ports.h"

namespace kiln::test::reconcile_test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

/// Only what says which objects exist: each record, in a row without other content.
ovsdb::Tables records_alone(ovsdb::Tables tables) {
  static const std::set<std::string> kKept{"name", "ports", "acls", "direction", "action", "external_ids"};
  std::set<ovsdb::Atom> records;
  for (auto& [table, rows] : tables) {
    std::erase_if(rows, [](const auto& row) {
      return column(row.second, "external_ids").find(serve::kRecordKey) == nullptr;
    });
    for (const auto& [uuid, row] : rows) records.emplace(uuid);
  }
  for (auto& [table, rows] : tables)
    for (auto& [uuid, row] : rows) {
      ovsdb::Row bare;
      for (const auto& [name, value] : row)
        if (kKept.contains(name) && !(table == "Port_Group" && name == "ports")) bare[name] = value;
      if (table == "ACL") bare["match"] = "0";
      TextMap ids = column(row, "external_ids").as_string_map();
      std::erase_if(ids,
                    [](const auto& id) { return id.first != serve::kRecordKey && id.first != kOwnerKey; });
      bare["external_ids"] = ovsdb::Value::strings(ids);
      for (const char* name : {"ports", "acls"}) {
        ovsdb::Set children = column(bare, name).atoms();
        std::erase_if(children, [&](const ovsdb::Atom& child) { return !records.contains(child); });
        if (bare.contains(name)) bare[name] = ovsdb::Value::set(children);
      }
      row = std::move(bare);
    }
  return tables;
}

/// One line for each column that does not have its default. kBoundKey tells the past of a port.
std::set<std::string> as_lines(const ovsdb::Tables& tables) {
  std::set<std::string> lines;
  for (const auto& [table, rows] : tables)
    for (const auto& [uuid, row] : rows)
      for (const auto& [name, value] : row) {
        std::string text = value.is_map() ? "" : rows::text_of(value);
        for (const auto& [key, content] : value.as_string_map())
          if (key != serve::kBoundKey) text.append(key).append("=").append(content).append(" ");
        if (!text.empty() && !text.contains("kiln-api-settings"))
          lines.insert(fmt::format("{} {} {}: {}", table, uuid.text(), name, text));
      }
  return lines;
}

void check_stream(bool is_ovirt, unsigned seed) {
  SCOPED_TRACE(seed);
  const ProviderSpec spec = Cloud::usual_spec(is_ovirt);
  Cloud cloud(spec);
  RequestStream stream(cloud, seed);
  int changes = 0;
  for (int number = 0; number < 400; ++number) {
    if (stream.send() >= 300) continue;
    ++changes;
    ASSERT_THAT(cloud.differences(), IsEmpty()) << "after request " << number << ": " << cloud.answer;
  }
  EXPECT_GT(changes, 80);
  Cloud rebuilt(spec);
  rebuilt.replace_tables(records_alone(cloud.tables()));
  rebuilt.correct();
  std::set<std::string> computed = as_lines(rebuilt.tables());
  std::set<std::string> written = as_lines(cloud.tables());
  // As with oVirt's provider, a port stays in groups that it does not list; ovirt_test.cc has the cases.
  for (std::set<std::string>* lines : {&computed, &written})
    std::erase_if(*lines, [&](const std::string& line) {
      return is_ovirt && line.starts_with("Port_Group") && line.contains(" ports: ");
    });
  EXPECT_THAT(computed, testing::ContainerEq(written));
}

class Streams : public testing::TestWithParam<unsigned> {};

TEST_P(Streams, LeaveTheRowsThatAreComputedFromNothing) {
  check_stream(false, GetParam());
  check_stream(true, GetParam());
}

INSTANTIATE_TEST_SUITE_P(Seeded, Streams, testing::Range(1U, 9U));

struct Reconcile : testing::Test {
  Cloud cloud;
  const Json outer = cloud.external_subnet();
  const Json inner = cloud.subnet("10.0.0.0/24");
  const Json router = cloud.router(outer, inner);
  const Json port = cloud.port(inner, {{"name", "vm"}});
};

TEST_F(Reconcile, MovesGatewaysWithTheSettings) {
  ProviderSpec spec = Cloud::usual_spec();
  EXPECT_TRUE(cloud.restart(spec).transaction.empty());
  spec.gateway_nodes = {"n3"};
  cloud.restart(spec);
  EXPECT_THAT(cloud.all("HA_Chassis", "chassis_name"), ElementsAre("n3"));
}

TEST_F(Reconcile, AFurtherGatewayNodeMovesNoGateway) {
  for (int number = 1; number < 9; ++number)
    cloud.router(outer, cloud.subnet("10." + std::to_string(number) + ".0.0/24"));
  const ovsdb::Table before = cloud.tables().at("HA_Chassis");
  ProviderSpec spec = Cloud::usual_spec();
  spec.gateway_nodes = {"n3", "n2", "n1"};
  cloud.restart(spec);
  for (const auto& [uuid, row] : before) EXPECT_EQ(cloud.tables().at("HA_Chassis").at(uuid), row);
  EXPECT_THAT(cloud.all("HA_Chassis", "chassis_name"), Contains("n3").Times(9));
}

TEST_F(Reconcile, LeadsNoFloatingIpToAPortThatIsGone) {
  const Json floating =
      cloud.create("floatingips", {{"floating_network_id", outer["network_id"]}, {"port_id", port["id"]}});
  cloud.commit({ovsdb::Mutate{"Logical_Switch", {}, {{"ports", "delete", Cloud::uuid_of(port)}}}});
  cloud.correct();
  EXPECT_THAT(cloud.all("NAT", "type"), ElementsAre("snat"));
  EXPECT_EQ(cloud.show("floatingips", floating)["status"], "DOWN");
}

TEST_F(Reconcile, RestoresNoAddressThatAnotherPortHasNow) {
  cloud.set("Logical_Switch_Port", Cloud::uuid_of(port),
            {{"addresses", serve::text(port, "mac_address") + " 10.0.0.9"}});
  cloud.port(inner, {{"fixed_ips", port["fixed_ips"]}});
  EXPECT_THAT(cloud.differences(), ElementsAre(HasSubstr("another port now has its address 10.0.0.2")));
  cloud.update("ports", port, {{"port_security_enabled", false}, {"security_groups", Json::array()}});
  EXPECT_TRUE(cloud.column("Logical_Switch_Port", port, "port_security").empty());
  cloud.update("ports", port, {{"fixed_ips", {{{"ip_address", "10.0.0.9"}}}}});
  EXPECT_THAT(cloud.differences(), IsEmpty());
}

TEST_F(Reconcile, KeepsGatewaysIfTheSettingsHaveNoNode) {
  ProviderSpec spec = Cloud::usual_spec();
  spec.gateway_nodes = {};
  EXPECT_TRUE(cloud.restart(spec).transaction.empty());
  EXPECT_THAT(cloud.differences(), ElementsAre(HasSubstr("set `gateway-nodes`")));
}

TEST_F(Reconcile, AServerWritesRowsByThePublishedSettings) {
  ProviderSpec older = Cloud::usual_spec();
  older.gateway_nodes = {"old"};
  cloud.store().set_own_settings(Cloud::settings_of(older));
  cloud.router(outer, cloud.subnet("10.1.0.0/24"));
  EXPECT_THAT(cloud.all("HA_Chassis", "chassis_name"), ElementsAre("n1", "n1", "n2", "n2"));
}

TEST_F(Reconcile, NamesAndRepairsWhatWasChangedByHand) {
  const std::set<std::string> before = as_lines(cloud.tables());
  cloud.set("Port_Group", Cloud::uuid_of({{"id", port["security_groups"][0]}}), {{"ports", {}}});
  cloud.set("Logical_Switch_Port", Cloud::uuid_of(port), {{"addresses", "02:00:00:00:00:01 10.0.0.9"}});
  cloud.set("Logical_Router", Cloud::uuid_of(router), {{"nat", {}}});
  EXPECT_THAT(cloud.differences(),
              ElementsAre(testing::AllOf(HasSubstr("port vm ("), HasSubstr("10.0.0.9")),
                          HasSubstr("add it to `ports` of port group `sg_"), HasSubstr("create NAT rule")));
  cloud.correct();
  EXPECT_EQ(as_lines(cloud.tables()), before);
}

TEST_F(Reconcile, ResetsColumnsThatItNeverSets) {
  for (const auto& [table, name, value] : std::vector<std::tuple<std::string, std::string, ovsdb::Value>>{
           {"Logical_Router_Port", "enabled", false},
           {"Logical_Router_Static_Route", "policy", "src-ip"},
           {"Logical_Router_Static_Route", "route_table", "x"},
           {"Logical_Router_Static_Route", "output_port", "p"}}) {
    cloud.set(table, cloud.tables().at(table).begin()->first, {{name, value}});
    EXPECT_THAT(cloud.differences(), ElementsAre(HasSubstr(name)));
    cloud.correct();
    EXPECT_THAT(cloud.differences(), IsEmpty());
  }
}

TEST_F(Reconcile, LeavesTheKeysOfOtherWriters) {
  cloud.set_key("Logical_Switch_Port", Cloud::uuid_of(port), "options", "qos_max_rate", "1000");
  cloud.set_key("DHCP_Options", Cloud::uuid_of(inner), "options", "ntp_server", "192.0.2.123");
  cloud.set_key("Logical_Router", Cloud::uuid_of(router), "options", "mcast_relay", "true");
  EXPECT_THAT(cloud.differences(), IsEmpty());
}

TEST_F(Reconcile, DeletesNothingBecauseARecordIsUnreadable) {
  const Json remote = cloud.create("security-groups");
  cloud.create("security-group-rules", {{"security_group_id", port["security_groups"][0]},
                                        {"direction", "ingress"},
                                        {"remote_group_id", remote["id"]}});
  for (const auto& [table, object] : {std::pair("DHCP_Options", inner), std::pair("Port_Group", remote),
                                      std::pair("Logical_Router", router)}) {
    cloud.set_key(table, Cloud::uuid_of(object), "external_ids", serve::kRecordKey, R"({"format":2})");
    EXPECT_THAT(cloud.differences(), Contains(HasSubstr(Cloud::id_of(object) + ": its record")));
    EXPECT_TRUE(reconcile(cloud.store()).value().transaction.empty())
        << testing::PrintToString(cloud.differences());
  }
}

TEST_F(Reconcile, DeletesTheRowsOfAnObjectThatIsGone) {
  const Json floating =
      cloud.create("floatingips", {{"floating_network_id", outer["network_id"]}, {"port_id", port["id"]}});
  cloud.commit({ovsdb::Mutate{"Logical_Switch", {}, {{"ports", "delete", Cloud::uuid_of(floating)}}}});
  cloud.correct();
  EXPECT_THAT(cloud.all("NAT", "type"), ElementsAre("snat"));
}

}  // namespace
}  // namespace kiln::test::reconcile_test
