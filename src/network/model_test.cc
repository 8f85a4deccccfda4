#include <gtest/gtest.h>

#include "network/address_owners.h"
#include "network/gateways.h"
#include "network/rows_for_test.h"
#include "network/rules.h"

namespace kiln::network::model_test {
namespace {

using Texts = std::vector<std::string>;

/// A router between `web` and `outside`. Each test runs on the configuration and on its rows.
class ModelTest : public testing::TestWithParam<bool> {
 protected:
  ModelTest() {
    desired_.cluster.name = "edge";
    desired_.row(catalog::logical_router(), "r");
    attach("web", "10.0.0.1/24", "02:00:00:00:01:01");
    attach("outside", "203.0.113.2/24", "02:00:00:00:01:02");
    add(catalog::logical_switch_port(), "web/vm", {{"addresses", Texts{"02:00:00:00:00:11 10.0.0.11"}}});
  }

  void add(const RowKind& kind, const std::string& key, const RowValues& values) {
    for (const auto& [name, value] : values) desired_.row(kind, key)[name] = value;
  }
  void attach(const std::string& on, const std::string& network, const std::string& mac) {
    desired_.row(catalog::logical_switch(), on);
    add(catalog::logical_router_port(), "r/" + on, {{"mac", mac}, {"networks", Texts{network}}});
    add(catalog::logical_switch_port(), on + "/up",
        {{"type", "router"}, {"options", TextMap{{"router-port", "r-" + on}}}});
  }
  const Model& model() {
    tables_ = tables_of(desired_, true);
    return GetParam() ? model_.emplace(rows::Overlay(tables_), &desired_) : model_.emplace(desired_);
  }
  Texts gateway_chassis() {
    const Model& now = model();
    return gateways_of(now, now.all(catalog::logical_router()).front()).at(0).chassis();
  }

  Desired desired_;
  ovsdb::Tables tables_;
  std::optional<Model> model_;
};

TEST_P(ModelTest, each_way_to_write_a_gateway_overrides_the_next) {
  add(catalog::gateway_chassis(), "r/outside/a", {{"chassis-name", "n1"}, {"priority", 1}});
  add(catalog::gateway_chassis(), "r/outside/b", {{"chassis-name", "n2"}, {"priority", 1}});
  add(catalog::gateway_chassis(), "r/outside/c", {{"chassis-name", "n0"}, {"priority", 2}});
  EXPECT_EQ(gateway_chassis(), (Texts{"n0", "n2", "n1"}));
  EXPECT_EQ(inner_switches(*model_, model_->all(catalog::logical_router()).front()),
            std::set<std::string>{"web"});
  desired_.row(catalog::ha_chassis_group(), "g");
  add(catalog::ha_chassis(), "g/a", {{"chassis-name", "n3"}});
  add(catalog::logical_router_port(), "r/outside", {{"ha-chassis-group", "g"}});
  EXPECT_EQ(gateway_chassis(), Texts{"n3"});
  add(catalog::logical_router(), "r", {{"options", TextMap{{"chassis", "n4"}}}});
  EXPECT_EQ(gateway_chassis(), Texts{"n4"});
}

TEST_P(ModelTest, a_router_owns_the_external_addresses_that_are_in_its_network_on_the_switch) {
  add(catalog::nat(), "r/near", {{"external-ip", "203.0.113.9"}});
  add(catalog::nat(), "r/routed", {{"external-ip", "198.51.100.9"}});
  const Model& now = model();
  Texts owners;
  for (const AddressUse& use : address_owners(now, *now.find(catalog::logical_switch(), "outside")))
    owners.push_back(use.text() + ' ' + use.row->label() + ' ' + use.owner->label());
  EXPECT_EQ(owners,
            (Texts{"02:00:00:00:01:02 r/outside r", "203.0.113.2 r/outside r", "203.0.113.9 r/near r"}));
}

TEST_P(ModelTest, switches_on_one_physical_network_and_vlan_share_their_addresses) {
  const auto duplicates_with = [&](int vlan) {
    desired_.row(catalog::logical_switch(), "lan");
    for (const std::string on : {"lan", "outside"})
      add(catalog::logical_switch_port(), on + "/wire",
          {{"type", "localnet"},
           {"options", TextMap{{"network_name", "public"}}},
           {"tag-request", on == "lan" ? vlan : 7}});
    add(catalog::logical_switch_port(), "lan/vm", {{"addresses", Texts{"02:00:00:00:00:12 203.0.113.2"}}});
    Report report(model());
    check_router_addresses(report);
    return report.findings.empty() ? "" : report.findings.front().evidence;
  };
  EXPECT_EQ(duplicates_with(8), "");
  EXPECT_EQ(
      duplicates_with(7),
      "router port `r/outside` and port `lan/vm` have the same IP 203.0.113.2 on physical network `public`");
}

TEST_P(ModelTest, only_a_database_shows_that_a_name_is_missing) {
  add(catalog::switch_acl(), "web/a", {{"match", "ip4.src == $offices"}});
  Report report(model());
  check_rows(report);
  ASSERT_EQ(report.findings.size(), 1U);
  EXPECT_EQ(report.findings[0].verdict, GetParam() ? Verdict::broken : Verdict::unknown);
}

INSTANTIATE_TEST_SUITE_P(Sources, ModelTest, testing::Bool());

TEST(LiveModel, text_that_does_not_parse_stops_no_rule) {
  Desired desired;
  for (const RowKind* kind : catalog::row_kinds())
    desired.row(*kind, kind->parent == nullptr ? "a" : kind->parent().parent == nullptr ? "a/a" : "a/a/a");
  for (const char* text : {"", "::/", "1.2.3.4/99 {", "router"}) {
    ovsdb::Tables tables = tables_of(desired, false);
    for (const RowKind* kind : catalog::row_kinds())
      for (auto& [uuid, row] : tables[kind->table])
        for (const RowKey& key : kind->keys)
          row[key.column] = key.is_map() ? ovsdb::Value::string_map({{text, text}}) : ovsdb::Value(text);
    const Model model{rows::Overlay(tables)};
    Report report(model);
    check_rows(report);
    EXPECT_FALSE(report.findings.empty()) << text;
  }
}

}  // namespace
}  // namespace kiln::network::model_test
