#include "network/translations.h"

#include <gtest/gtest.h>

#include "network/routing_table.h"
#include "network/rows_for_test.h"

namespace kiln::network::translations_test {
namespace {

using Texts = TestNetwork::Texts;

Ip ip(const char* text) {
  return Ip::parse(text).value_or(Ip{});
}

Texts outer_addresses(const Translations::List& translations) {
  Texts texts;
  for (const Translation* one : translations) texts.push_back(one->outer.text());
  return texts;
}

/// A port with a floating IP, which is also the backend of two VIPs. Each test runs on the configuration and
/// on its rows.
class TranslationsTest : public testing::TestWithParam<bool> {
 protected:
  TranslationsTest() {
    network_.attach("s", {"10.0.1.1/24"}, "02:00:00:00:01:01");
    network_.add(catalog::logical_switch(), "apart");
    for (const char* port : {"s/a", "apart/a"})
      network_.add(catalog::logical_switch_port(), port,
                   {{"addresses", Texts{"02:00:00:00:00:11 10.0.1.11"}}});
    nat("fip", "dnat_and_snat", "203.0.113.11", "10.0.1.11");
    nat("all", "snat", "203.0.113.2", "10.0.1.0/24");
    network_.add(catalog::load_balancer(), "lb",
                 {{"protocol", "udp"},
                  {"vips", TextMap{{"10.9.0.1:53", "10.0.1.11:5353, 10.0.1.12:53"},
                                   {"[fd00::1]:53", "[fd00::2]:53"},
                                   {"^vip", "^backends"}}}});
    network_.add(catalog::load_balancer_group(), "g", {{"load-balancers", Texts{"lb"}}});
    network_.add(catalog::logical_switch(), "s", {{"load-balancer-groups", Texts{"g"}}});
  }

  void nat(const std::string& name, const char* type, const char* external, const char* internal) {
    network_.add(catalog::nat(), "r/" + name,
                 {{"type", type}, {"external-ip", external}, {"logical-ip", internal}});
  }

  TestNetwork network_;
};
INSTANTIATE_TEST_SUITE_P(IsLive, TranslationsTest, testing::Bool());

TEST_P(TranslationsTest, finds_dnat_rules_and_vips_from_both_sides) {
  const Translations& index = network_.model(GetParam()).translations();
  EXPECT_EQ(index.all().size(), 3U);
  EXPECT_EQ(outer_addresses(index.to(ip("10.0.1.11"))), (Texts{"203.0.113.11", "10.9.0.1:53"}));
  EXPECT_EQ(outer_addresses(index.from(ip("fd00::1"))), Texts{"[fd00::1]:53"});
  EXPECT_EQ(outer_addresses(index.from(ip("203.0.113.2"))), Texts{})
      << "SNAT translates no incoming connection";
  EXPECT_EQ(index.from(ip("10.9.0.1")).at(0)->inner,
            (std::vector<ServiceAddress>{{ip("10.0.1.11"), 5353}, {ip("10.0.1.12"), 53}}));
}

TEST_P(TranslationsTest, a_vip_covers_one_service_and_a_nat_rule_all) {
  const Translations& index = network_.model(GetParam()).translations();
  const Translation& vip = *index.from(ip("10.9.0.1")).at(0);
  EXPECT_TRUE(vip.covers(Protocol::udp, 53));
  EXPECT_FALSE(vip.covers(Protocol::tcp, 53));
  EXPECT_FALSE(vip.covers(Protocol::udp, 54));
  EXPECT_TRUE(index.from(ip("203.0.113.11")).at(0)->covers(Protocol::icmp, 0));
}

TEST_P(TranslationsTest, a_group_attaches_its_load_balancers) {
  const Model& model = network_.model(GetParam());
  const Row* on = model.find(catalog::logical_switch(), "s");
  const Prefix all{ip("0.0.0.0"), 0};
  EXPECT_EQ(model.translations().holders_of(*model.find(catalog::load_balancer(), "lb")), std::set{on});
  EXPECT_EQ(outer_addresses(model.translations().vips_in(all, {on})), Texts{"10.9.0.1:53"});
  EXPECT_EQ(
      outer_addresses(model.translations().vips_in(all, {model.find(catalog::logical_switch(), "apart")})),
      Texts{});
}

TEST_P(TranslationsTest, the_address_index_has_the_ports_of_all_networks) {
  const Model& model = network_.model(GetParam());
  const std::vector<const Row*> ports = model.ports_with(ip("10.0.1.11"));
  ASSERT_EQ(ports.size(), 2U);
  const Row& router = *model.find(catalog::logical_router(), "r");
  for (const Row* port : ports) EXPECT_EQ(model.share_router(*port->parent, router), port->label() == "s/a");
  EXPECT_TRUE(model.ports_with(ip("10.0.1.12")).empty());
}

TEST_P(TranslationsTest, the_longest_route_wins) {
  network_.add(catalog::static_route(), "r/default", {{"ip-prefix", "0.0.0.0/0"}, {"nexthop", "10.0.1.2"}});
  network_.add(catalog::static_route(), "r/hole", {{"ip-prefix", "10.5.0.0/16"}, {"nexthop", "discard"}});
  const Model& model = network_.model(GetParam());
  const RoutingTable table(model, *model.find(catalog::logical_router(), "r"));
  const auto route_to = [&](const char* address) { return *table.lookup(ip(address), {}, "").at(0).at(0); };
  EXPECT_EQ(route_to("10.0.1.11").next_hop, std::nullopt);
  EXPECT_EQ(route_to("192.0.2.1").next_hop, ip("10.0.1.2"));
  EXPECT_EQ(route_to("10.5.0.1").port, nullptr);
}

}  // namespace
}  // namespace kiln::network::translations_test
