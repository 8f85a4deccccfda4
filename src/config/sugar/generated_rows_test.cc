#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/row.h"

namespace kiln::config::generated_rows_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr const char* kSwitch = "switches.a.subnet = '10.0.1.0/24'\nswitches.a.router = 'r'\n";

/// `tables` follows switch `a` on router `r`, whose uplink also has `keys`.
std::string with_uplink(const std::string& tables, const std::string& keys = "") {
  return kSwitch + std::string(tables.contains("a.dns-servers") ? "" : "switches.a.dns-servers = []\n") +
         tables +
         "\nrouters.r.uplink = [{ physnet = 'public', address = '203.0.113.2/24', gateway = '203.0.113.1', "
         "nodes = ['g'], snat = 'auto'" +
         (keys.empty() ? "" : ", " + keys) + " }]\n";
}

Loaded loaded_from(const std::string& lines) {
  // The backend or next hop of many tests.
  const bool needs_port = lines.contains("= '10.0.1.9:") || lines.contains("nexthop = '10.0.1.9'");
  return load("kiln.toml",
              in_memory::SingleFile("cluster.name = 'c'\n" +
                                    std::string(needs_port ? "switches.a.ports.nine.ip = '10.0.1.9'\n" : "") +
                                    lines));
}

std::vector<std::string> slugs_of(const std::string& lines) {
  std::vector<std::string> slugs;
  const Loaded loaded = loaded_from(lines);
  for (const Diag& diag : loaded.diags.all()) slugs.push_back(diag.slug);
  return slugs;
}

Desired expanded(const std::string& lines) {
  Loaded loaded = loaded_from(lines);
  EXPECT_THAT(in_memory::findings(loaded), IsEmpty());
  return std::move(loaded.desired).value_or(Desired{});
}

std::string option_of(const std::string& lines, const RowKind& kind, const std::string& key,
                      const std::string& name) {
  const Desired desired = expanded(lines);
  return network::Row(desired.rows_of(kind).at(key)).option(name);
}

std::string mtu_of(const std::string& lines, const std::string& port = "r/uplink") {
  return option_of(lines, catalog::logical_router_port(), port, "gateway_mtu");
}

std::string match_of(const std::string& lines, const std::string& key, const RowKind& kind = catalog::acl()) {
  const Desired desired = expanded(lines);
  const RowSpec* acl = desired.find(kind, key);
  return acl == nullptr ? "" : acl->text("match");
}

TEST(Uplinks, many_on_one_physical_network_drop_the_arp_requests_for_each_other) {
  const auto uplinks = [](int count) {
    std::string lines;
    for (int number = 1; number <= count; ++number)
      lines += "routers.r" + std::to_string(number) +
               ".uplink = [{ physnet = 'pub-1', address = '203.0.113." + std::to_string(number) +
               "/24', nodes = ['g'] }]\n";
    return lines;
  };
  const RowKind& kind = catalog::switch_acl();
  EXPECT_EQ(match_of(uplinks(48), "uplink.r7/arp.others", kind), "");
  EXPECT_THAT(match_of(uplinks(49), "uplink.r7/arp.others", kind), HasSubstr("arp.tpa == $uplinks_pub_1_0"));
  EXPECT_THAT(match_of(uplinks(49), "uplink.r7/arp.own", kind), HasSubstr("arp.tpa == 203.0.113.7"));
  EXPECT_EQ(
      expanded(uplinks(49)).rows_of(catalog::address_set()).at("uplinks_pub_1_0").texts("addresses").size(),
      49U);
  EXPECT_THAT(slugs_of(uplinks(129)), ElementsAre("crowded-physical-network"));
}

TEST(RouterDefaults, the_uplink_has_the_least_mtu_that_is_known) {
  const std::string jumbo = "switches.b = { subnet = '10.0.2.0/24', router = 'r', mtu = 9000 }\n";
  EXPECT_EQ(mtu_of(with_uplink(jumbo)), "1400");
  EXPECT_EQ(mtu_of(with_uplink(jumbo), "r/a"), "1400");
  EXPECT_EQ(mtu_of(with_uplink(jumbo), "r/b"), "");
  EXPECT_EQ(mtu_of(with_uplink(""), "r/a"), "");
  EXPECT_EQ(mtu_of(with_uplink("switches.a.dhcp-options.mtu = 1442")), "1442");
  EXPECT_EQ(mtu_of(with_uplink("switches.a.mtu = 9000\nswitches.b = {}\n"
                               "routers.r.ports.b = { switch = 'b', networks = ['10.0.2.1/24'] }")),
            "9000");
  EXPECT_EQ(mtu_of(with_uplink("", "mtu = 1300")), "1300");
  EXPECT_EQ(mtu_of(with_uplink("", "mtu = 0")), "");
  EXPECT_THAT(slugs_of(with_uplink("", "mtu = 1500")), ElementsAre("large-uplink-mtu"));
  const std::string small = "switches.a.mtu = 1200\nswitches.b = { subnet = 'fd00::/64', router = 'r' }";
  EXPECT_EQ(mtu_of(with_uplink(small)), "1280");
  EXPECT_EQ(mtu_of(with_uplink(small), "r/a"), "1200");
  EXPECT_THAT(slugs_of(with_uplink("", "mtu = 100")), ElementsAre("out-of-range"));
}

TEST(RouterDefaults, a_written_option_overrides_and_a_plain_router_has_none) {
  const auto age = [](const std::string& lines) {
    return option_of(lines, catalog::logical_router(), "r", "mac_binding_age_threshold");
  };
  EXPECT_EQ(age(with_uplink("")), "300");
  EXPECT_EQ(age(with_uplink("routers.r.options.mac_binding_age_threshold = '0'")), "0");
  EXPECT_EQ(age("routers.r = {}\nswitches.a.subnet = '10.0.1.0/24'"), "");
}

TEST(RouterDefaults, a_private_vip_is_not_announced) {
  const auto option = [](const std::string& vip, const std::string& name, const std::string& keys = "") {
    return option_of(
        with_uplink("load-balancers.l = { router = 'r', vips = { '" + vip + ":80' = '10.0.1.9:80' } }", keys),
        catalog::logical_switch_port(), "uplink.r/to.r.uplink", name);
  };
  EXPECT_EQ(option("203.0.113.80", "nat-addresses"), "router");
  EXPECT_EQ(option("203.0.113.80", "nat-addresses", "announce = false"), "");
  EXPECT_EQ(option("203.0.113.80", "exclude-lb-vips-from-garp"), "");
  EXPECT_EQ(option("10.0.9.80", "exclude-lb-vips-from-garp"), "true");
}

TEST(RoutedVlan, uses_a_tunnel_unless_ovn_keeps_its_traffic_on_the_physical_network) {
  const auto slugs = [](const std::string& resides, const std::string& redirects,
                        const std::string& rest = "") {
    return slugs_of(R"(
switches.v = { physnet = 'public', vlan = 5, ports.p.addresses = ['02:00:00:00:00:09 10.0.1.9'] }
switches.up.physnet = 'public'
switches.other.physnet = 'other'
[routers.r.ports]
v.switch = 'v'
v.networks = ['10.0.1.1/24']
up.switch = 'up'
up.networks = ['203.0.113.2/24']
up.gateway-chassis.g = { chassis-name = 'g', priority = 1 }
v.options.reside-on-redirect-chassis = ')" +
                    resides + "'\nup.options.redirect-type = '" + redirects + "'\n" + rest);
  };
  EXPECT_THAT(slugs("false", "overlay"), ElementsAre("depends-on-node"));
  EXPECT_THAT(slugs("false", "Bridged"), IsEmpty());
  EXPECT_THAT(slugs("true", "overlay"), IsEmpty());
  EXPECT_THAT(slugs("True", "overlay"), IsEmpty());
  EXPECT_THAT(slugs("true", "overlay",
                    "other = { switch = 'other', networks = ['192.0.2.2/24'], "
                    "gateway-chassis.g = { chassis-name = 'g', priority = 1 } }"),
              ElementsAre("depends-on-node"));
}

TEST(RouterDefaults, only_a_gateway_on_the_physical_network_routes_for_it) {
  EXPECT_EQ(option_of(with_uplink("switches.a.physnet = 'public'\nswitches.a.vlan = 5"),
                      catalog::logical_router_port(), "r/a", "reside-on-redirect-chassis"),
            "true");
  EXPECT_THAT(slugs_of(with_uplink("switches.a.physnet = 'other'")), ElementsAre("flapping-router-mac"));
  EXPECT_THAT(slugs_of(with_uplink("switches.a.physnet = 'public'\nswitches.a.vlan = 5\n"
                                   "switches.b = { subnet = '10.0.2.0/24', router = 'r' }")),
              ElementsAre("flapping-router-mac"));
}

TEST(RouterDefaults, the_uplink_drops_the_sources_that_are_routed_only_inwards) {
  EXPECT_EQ(
      match_of(with_uplink("routers.r.routes.in = { ip-prefix = '10.4.0.0/16', nexthop = '10.0.1.9' }\n"
                           "routers.r.routes.most = { ip-prefix = '10.5.0.0/16', nexthop = '10.0.1.9' }\n"
                           "routers.r.routes.out = { ip-prefix = '10.5.5.0/24', nexthop = '203.0.113.9' }"),
               "uplink.r/inbound.spoofed", catalog::switch_acl()),
      R"(inport == "uplink.r-localnet" && ip4.src == {10.0.1.0/24, 10.4.0.0/16})");
}

TEST(RouterDefaults, a_route_to_an_appliance_is_not_taken_for_an_inner_network) {
  EXPECT_EQ(
      match_of(
          with_uplink(
              "routers.r.routes.in = { ip-prefix = '198.51.100.0/24', nexthop = '10.0.1.9' }\n"
              "routers.r.policies.out = { priority = 9, match = 'ip4.src == 10.0.1.9', action = 'reroute', "
              "nexthops = ['203.0.113.1'] }"),
          "uplink.r/inbound.spoofed", catalog::switch_acl()),
      R"(inport == "uplink.r-localnet" && ip4.src == 10.0.1.0/24)");
}

TEST(RouterDefaults, the_gateway_refuses_queries_unless_it_leads_to_a_resolver) {
  const auto refusal = [](const std::string& tables) {
    return match_of(with_uplink(tables), "a/no-resolver.r_a", catalog::switch_acl());
  };
  EXPECT_EQ(refusal(""), "ip4.dst == 10.0.1.1 && udp.dst == 53");
  EXPECT_EQ(refusal("switches.a.dns-servers = '192.0.2.53'"), "");
  EXPECT_EQ(refusal("switches.a.dns-authoritative = false"), "");
  EXPECT_EQ(
      refusal(
          "load-balancers.l = { router = 'r', protocol = 'udp', vips = { '10.0.1.1:53' = '10.0.1.9:53' } }"),
      "");
}

TEST(RouterDefaults, forced_snat_needs_a_router_on_one_chassis) {
  EXPECT_THAT(slugs_of(with_uplink("routers.r.options.lb_force_snat_ip = 'router_ip'")),
              ElementsAre("ignored-setting"));
  EXPECT_THAT(slugs_of("routers.r.options = { chassis = 'g', lb_force_snat_ip = 'router_ip' }"), IsEmpty());
}

TEST(RouterDefaults, skipped_snat_needs_a_router_on_one_chassis) {
  const std::string balancer =
      "load-balancers.l = { router = 'r', vips = { '203.0.113.80:80' = '10.0.1.9:80' }, options.skip_snat = "
      "'true' }\n";
  EXPECT_THAT(slugs_of(with_uplink(balancer)), ElementsAre("ignored-setting"));
  EXPECT_THAT(slugs_of(kSwitch + balancer + "routers.r.options.chassis = 'g'"), IsEmpty());
}

TEST(SecurityExceptions, dns_follows_a_resolver_behind_a_vip) {
  const std::string lines = with_uplink(
      "switches.a.dns-servers = '10.0.9.53'\nswitches.a.ports.p.security-groups = 'g'\n"
      "load-balancers.l = { router = 'r', protocol = 'udp', vips = { '10.0.9.53:53' = '10.0.1.9:53' } }");
  EXPECT_EQ(
      match_of(lines + "security-groups.g = { egress = [], allow-dns = 'dns-servers' }", "g/egress.dns"),
      "inport == @g && ip4.dst == {10.0.1.9, 10.0.9.53} && (udp.dst == 53 || tcp.dst == 53)");
  EXPECT_EQ(match_of(lines + "security-groups.g = { egress = [], allow-dns = 'none' }", "g/egress.dns"), "");
  EXPECT_THAT(slugs_of(lines + "security-groups.g.egress = [{ udp = 53 }]"), IsEmpty());
}

TEST(SecurityExceptions, a_backend_may_have_another_port_than_its_vip) {
  const std::string lines = with_uplink(
      "switches.a.dns-servers = '10.0.9.53'\nswitches.a.ports.p.security-groups = 'g'\n"
      "load-balancers.l = { router = 'r', protocol = 'udp', vips = { '10.0.9.53:53' = '10.0.1.9:5353' } }");
  EXPECT_THAT(
      match_of(lines + "security-groups.g = { egress = [], allow-dns = 'dns-servers' }", "g/egress.dns"),
      HasSubstr("ip4.dst == 10.0.1.9 && (udp.dst == 5353"));
  const std::string group = "security-groups.g.allow-dns = 'none'\nsecurity-groups.g.egress = ";
  EXPECT_THAT(slugs_of(lines + group + "[{ to = '10.0.0.0/8', udp = 53 }]"), ElementsAre("rule-for-vip"));
  EXPECT_THAT(slugs_of(lines + group + "[{ to = '10.0.0.0/8', udp = [53, 5353] }]"), IsEmpty());
}

TEST(SecurityExceptions, dhcp_servers_replace_the_subnet) {
  const std::string lines = with_uplink(
      "switches.a.dhcp = false\nswitches.a.ports.p.security-groups = 'g'\nsecurity-groups.g = {}");
  EXPECT_THAT(match_of(lines, "g/ingress.dhcp"), HasSubstr("ip4.src == 10.0.1.0/24 && udp.src == 67"));
  EXPECT_THAT(match_of(lines + "switches.a.dhcp-servers = '192.0.2.67'", "g/ingress.dhcp"),
              HasSubstr("ip4.src == 192.0.2.67 && udp.src == 67"));
  EXPECT_EQ(match_of(lines + "switches.a.dhcp-servers = []", "g/ingress.dhcp"), "");
}

TEST(SharedAddresses, a_group_has_one_only_if_all_its_users_are_members) {
  const std::string lines = with_uplink(
      "switches.a.ports.p = { security-groups = 'g', shared-addresses = '10.0.1.100' }\n"
      "security-groups.g.ingress = [{ from = '@g' }]");
  EXPECT_THAT(match_of(lines, "g/ingress.all.from:@g"), HasSubstr("10.0.1.100"));
  EXPECT_THAT(
      match_of(lines + "switches.a.ports.q.allowed-addresses = ['10.0.1.100']", "g/ingress.all.from:@g"),
      Not(HasSubstr("10.0.1.100")));
  EXPECT_THAT(
      match_of(lines + "switches.a.ports.q = { security-groups = 'g', allowed-addresses = ['198.51.100.7'] }",
               "g/ingress.all.from:@g"),
      Not(HasSubstr("198.51.100.7")));
}

TEST(SharedAddresses, must_be_free_and_in_the_subnet) {
  const auto slugs = [](const std::string& address) {
    return slugs_of(with_uplink(
        "switches.a.ports.q.ip = '10.0.1.9'\nswitches.a.ports.p.shared-addresses = '" + address + '\''));
  };
  EXPECT_THAT(slugs("10.0.1.100"), IsEmpty());
  EXPECT_THAT(slugs("10.0.1.9"), ElementsAre("duplicate-ip"));
  EXPECT_THAT(slugs("10.0.1.1"), ElementsAre("duplicate-ip"));
  EXPECT_THAT(slugs("10.0.2.9"), ElementsAre("bad-address"));
}

TEST(AuditMode, tracks_connections_only_where_that_changes_nothing) {
  const auto action = [](const std::string& more) {
    const Loaded loaded = loaded_from(
        with_uplink("switches.a.ports.p.security-groups = 'g'\nsecurity-groups.g.mode = 'audit'\n" + more));
    return loaded.desired.value_or(Desired{}).rows_of(catalog::acl()).at("g/egress.all").text("action");
  };
  const std::string drop =
      "switches.a.acls.no = { direction = 'to-lport', priority = 9, match = 'tcp', action = 'drop' }\n";
  EXPECT_EQ(action(""), "allow-related");
  EXPECT_EQ(action(drop), "allow");
  EXPECT_EQ(action(drop + "switches.a.ports.q.security-groups = 'h'\nsecurity-groups.h = {}"),
            "allow-related");
}

TEST(SecurityWarnings, a_group_without_egress_always_cancels_a_limit) {
  const auto slugs = [](const std::string& common) {
    return slugs_of(
        with_uplink("security-groups = { open = {}, closed = { egress = [], allow-dns = 'none' } }\n"
                    "switches.a.ports.p.security-groups = ['open', 'closed']\n"
                    "switches.a.ports.q.security-groups = '" +
                    common + '\''));
  };
  EXPECT_THAT(slugs("closed"), ElementsAre("open-egress"));
  EXPECT_THAT(slugs("open"), ElementsAre("open-egress"));
}

TEST(SecurityWarnings, a_member_on_an_unconnected_network_can_be_forged_outside) {
  const std::string lines = with_uplink(
      "switches.a.ports.p.security-groups = 'g'\nsecurity-groups = { w = {}, g.ingress = [{ from = '@w' }] "
      "}\n"
      "switches.t.subnet = '192.168.5.0/24'\nswitches.t.ports.q.security-groups = 'w'");
  EXPECT_THAT(slugs_of(lines), ElementsAre("ambiguous-group-address", "no-resolver"));
  EXPECT_THAT(slugs_of(lines + "switches.t.router = 'q'\nrouters.q.peers = 'r'"), IsEmpty());
}

}  // namespace
}  // namespace kiln::config::generated_rows_test
