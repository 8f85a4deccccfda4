#include "config/sugar/shorthands.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "catalog/catalog.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "config/sugar/wiring.h"
#include "model/row.h"
#include "model/spec.h"

namespace kiln::config::shorthands_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr const char* kWeb = "[routers.r]\n[switches.web]\nsubnet = '10.0.1.0/24'\nrouter = 'r'\n";

Desired expanded(const std::string& tables) {
  Loaded loaded = in_memory::load_tables(tables);
  EXPECT_THAT(in_memory::findings(loaded), IsEmpty());
  return std::move(loaded.desired).value_or(Desired{});
}

const RowSpec& row_in(const Desired& desired, const RowKind& kind, const std::string& key) {
  return desired.rows_of(kind).at(key);
}

const TextMap& map_in(const Desired& desired, const RowKind& kind, const std::string& key, const char* map) {
  return std::get<TextMap>(row_in(desired, kind, key).at(map));
}

std::string allocated(const Desired& desired, const std::string& port) {
  return row_in(desired, catalog::logical_switch_port(), port).allocated.text();
}

TEST(Shorthands, the_groups_of_a_switch_are_added_to_those_of_its_ports) {
  const Desired desired =
      expanded(std::string(kWeb) +
               "security-groups = 'base'\nports.a = {}\nports.b.security-groups = ['own']\n"
               "ports.c.security-groups = ['base']\n[security-groups]\nbase = {}\nown = {}\n");
  EXPECT_THAT(row_in(desired, catalog::port_group(), "base").texts("ports"),
              ElementsAre("web/a", "web/b", "web/c"));
  EXPECT_THAT(row_in(desired, catalog::port_group(), "own").texts("ports"), ElementsAre("web/b"));
}

TEST(Shorthands, a_description_changes_nothing) {
  const auto with = [](const std::string& line) {
    return expanded(in_memory::kNode + line + kWeb + line + "[switches.web.ports.a]\n" + line +
                    "[security-groups.g]\n" + line + "[[security-groups.g.ingress]]\n" + line);
  };
  const Desired plain = with("");
  const Desired described = with("description = '''two\nlines'''\n");
  EXPECT_EQ(described.chassis_digest, plain.chassis_digest);
  for (const RowKind* kind : catalog::row_kinds())
    for (const auto& [key, row] : plain.rows_of(*kind))
      EXPECT_TRUE(row_in(described, *kind, key).values == row.values) << key;
}

TEST(Shorthands, a_subnet_gives_a_gateway_dhcp_and_names) {
  const Desired desired = expanded(std::string(kWeb) + "ports.a.ip = '10.0.1.11'\n");
  EXPECT_THAT(row_in(desired, catalog::logical_router_port(), "r/web").texts("networks"),
              ElementsAre("10.0.1.1/24"));
  const RowSpec& port = row_in(desired, catalog::logical_switch_port(), "web/a");
  EXPECT_THAT(port.texts("addresses"), ElementsAre(network::mac_of(port) + " 10.0.1.11"));
  EXPECT_TRUE(port.flag("port-security"));
  const TextMap& dhcp = map_in(desired, catalog::dhcp_options(), port.text("dhcpv4-options"), "options");
  EXPECT_EQ(dhcp.at("router"), "10.0.1.1");
  EXPECT_EQ(dhcp.at("server_mac"), row_in(desired, catalog::logical_router_port(), "r/web").text("mac"));
  EXPECT_EQ(map_in(desired, catalog::dns(), "router.r", "records"),
            (TextMap{{"a.web.internal", "10.0.1.11"}, {"11.1.0.10.in-addr.arpa", "a.web.internal"}}));
}

TEST(Shorthands, each_default_can_be_overridden) {
  const Desired desired =
      expanded(std::string(kWeb) +
               "gateway = '10.0.1.254'\nmtu = 1442\ndns-domain = 'Shop.Example.'\n"
               "dns-servers = ['192.0.2.53']\ndhcp-options.lease_time = 60\npool = '10.0.1.7-10.0.1.7'\n"
               "ports.a = { mac = '02:00:00:00:00:07', dns-name = 'www', port-security = false }\n");
  const RowSpec& port = row_in(desired, catalog::logical_switch_port(), "web/a");
  EXPECT_THAT(port.texts("addresses"), ElementsAre("02:00:00:00:00:07 10.0.1.7"));
  EXPECT_FALSE(port.flag("port-security"));
  EXPECT_THAT(map_in(desired, catalog::dhcp_options(), port.text("dhcpv4-options"), "options"),
              ::testing::IsSupersetOf(TextMap{{"router", "10.0.1.254"},
                                              {"mtu", "1442"},
                                              {"lease_time", "60"},
                                              {"dns_server", "192.0.2.53"},
                                              {"domain_name", "\"shop.example\""}}));
  EXPECT_TRUE(map_in(desired, catalog::dns(), "router.r", "records").contains("www.shop.example"));
}

TEST(Shorthands, slaac_addresses_follow_from_the_mac) {
  const Desired desired = expanded(
      "[routers.r]\n[switches.s]\nrouter = 'r'\nsubnet = 'fd00:1::/64'\ndns = false\nipv6-mode = "
      "'slaac'\nports.a.mac = "
      "'02:ac:10:ff:00:11'\n");
  EXPECT_THAT(row_in(desired, catalog::logical_switch_port(), "s/a").texts("addresses"),
              ElementsAre("02:ac:10:ff:00:11 fd00:1::ac:10ff:feff:11"));
  EXPECT_THAT(desired.rows_of(catalog::dhcp_options()), IsEmpty());
}

TEST(Shorthands, a_full_subnet_has_each_address_once) {
  const Desired desired = expanded(std::string(kWeb) + "ports.'p[1-253]' = {}\n");
  std::set<std::string> addresses{"10.0.1.0", "10.0.1.1", "10.0.1.255"};
  for (int number = 1; number <= 253; ++number)
    addresses.insert(allocated(desired, "web/p" + std::to_string(number)));
  EXPECT_EQ(addresses.size(), 256U);
}

TEST(Shorthands, a_port_keeps_its_live_address_and_others_follow_it) {
  Desired desired = expanded(std::string(kWeb) +
                             "ports.a = {}\nports.b = {}\n[load-balancers.lb]\nrouter = 'r'\n"
                             "vips.'10.0.9.1:80' = 'web/a'\n");
  const Ip wanted_by_b = valid_ip(allocated(desired, "web/b"));
  Diags diags;
  keep_live_addresses(desired, {.of_port = {{"web/a", {wanted_by_b}}}, .on_switch = {{"web", {wanted_by_b}}}},
                      diags);
  EXPECT_TRUE(diags.empty());
  EXPECT_EQ(allocated(desired, "web/a"), wanted_by_b.text());
  EXPECT_NE(allocated(desired, "web/b"), wanted_by_b.text());
  EXPECT_EQ(map_in(desired, catalog::load_balancer(), "lb", "vips").at("10.0.9.1:80"),
            wanted_by_b.text() + ":80");
  EXPECT_EQ(map_in(desired, catalog::dns(), "router.r", "records").at("a.web.internal"), wanted_by_b.text());
}

TEST(Shorthands, rows_are_expanded_again_only_if_a_live_address_changes_a_choice) {
  const Desired loaded =
      expanded(std::string(kWeb) +
               "ports.a = {}\nports.b = {}\n[load-balancers.lb]\nrouter = 'r'\nhealth-check = true\n"
               "vips.'10.0.9.1:80' = 'web/a'\n");
  const Ip a = valid_ip(allocated(loaded, "web/a"));
  const auto keeps_rows = [&](const LiveAddresses& live) {
    Desired desired = loaded;
    Diags diags;
    keep_live_addresses(desired, live, diags);
    return &desired.rows_of(catalog::dns()) == &loaded.rows_of(catalog::dns());
  };
  EXPECT_TRUE(keeps_rows({}));
  EXPECT_TRUE(keeps_rows({.of_port = {{"web/a", {a}}}, .on_switch = {{"web", {a}}}}));
  EXPECT_FALSE(keeps_rows({.on_switch = {{"web", {a}}}}));
  EXPECT_FALSE(keeps_rows({.on_switch = {{"web", {valid_ip("10.0.1.254")}}}}))
      << "the source of the health check";
}

TEST(Shorthands, a_new_port_gets_its_first_choice_when_that_is_free_again) {
  Desired desired = expanded(std::string(kWeb) + "ports.a = {}\n");
  const std::string first = allocated(desired, "web/a");
  Diags diags;
  keep_live_addresses(desired, {.on_switch = {{"web", {valid_ip(first)}}}}, diags);
  EXPECT_NE(allocated(desired, "web/a"), first);
  keep_live_addresses(desired, {}, diags);
  EXPECT_EQ(allocated(desired, "web/a"), first);
}

TEST(Shorthands, too_many_peerings_are_refused) {
  std::string tables = "[routers.hub]\n";
  for (int number = 0; number <= 8192; ++number)
    tables += "[routers.r" + std::to_string(number) + "]\npeers = 'hub'\n";
  const Loaded loaded = in_memory::load_tables(tables);
  ASSERT_EQ(loaded.diags.size(), 1U);
  EXPECT_EQ(loaded.diags.all().front().slug, "expansion-too-large");
}

TEST(Shorthands, a_written_address_does_not_displace_an_allocated_one) {
  Desired desired = expanded(std::string(kWeb) + "ports.a = {}\nports.b.ip = '10.0.1.11'\n");
  Diags diags;
  keep_live_addresses(desired, {.of_port = {{"web/a", {valid_ip("10.0.1.11")}}}, .on_switch = {}}, diags);
  ASSERT_EQ(diags.size(), 1U);
  EXPECT_THAT(diags.all().front().message, HasSubstr("10.0.1.11 is allocated to port `web/a`"));
}

TEST(Shorthands, an_address_that_the_configuration_mentions_is_not_allocated) {
  const Desired desired = expanded(
      "[routers.r.routes.x]\nip-prefix = '10.7.0.0/16'\nnexthop = '10.0.1.5'\n"
      "[switches.s]\nsubnet = '10.0.1.0/29'\nrouter = 'r'\nports.b.port-security = false\n"
      "ports.a = { ip = '10.0.1.2', allowed-addresses = ['10.0.1.3', '10.0.1.4'] }\n");
  EXPECT_EQ(allocated(desired, "s/b"), "10.0.1.6");
}

TEST(Shorthands, health_checks_take_an_address_from_the_pool_of_their_backends_only) {
  const Desired desired = expanded(
      "[routers.r]\n[switches.full]\nsubnet = '10.0.2.0/29'\ndns = false\nports.'p[1-5]' = {}\n"
      "[switches.s]\nsubnet = ['10.0.1.0/24', 'fd00::/64']\nrouter = 'r'\npool = '10.0.1.100-10.0.1.199'\n"
      "ports.a.ip = ['10.0.1.11', 'fd00::11']\n[load-balancers.l]\nrouter = 'r'\nhealth-check = true\n"
      "vips = { '10.0.9.1:80' = 's/a', '[fd00:9::1]:80' = '[fd00::11]:80' }\n");
  EXPECT_EQ(map_in(desired, catalog::load_balancer(), "l", "ip-port-mappings"),
            (TextMap{{"10.0.1.11", "s-a:10.0.1.199"}, {"[fd00::11]", "s-a:[fd00::ffff:ffff:ffff:ff7f]"}}));
}

TEST(Shorthands, a_rule_keeps_its_row_when_another_is_added) {
  const auto acls = [](const std::string& rules) {
    const Desired desired = expanded("[security-groups.my-app]\ningress = [" + rules + "]\n");
    std::set<std::string> rows;
    for (const auto& [key, acl] : desired.rows_of(catalog::acl())) rows.insert(key + ' ' + acl.text("match"));
    return rows;
  };
  const std::string rule = "{ from = ['@my-app', '::/0'], tcp = [22, '80-90'] }";
  EXPECT_THAT(acls(rule), ::testing::Contains(
                              ::testing::EndsWith(" outport == @my_app && (ip4.src == $my_app_ip4 || ip6) && "
                                                  "((tcp.dst >= 80 && tcp.dst <= 90) || tcp.dst == 22)")));
  EXPECT_THAT(acls("{ udp = 53 }, " + rule), ::testing::IsSupersetOf(acls(rule)));
}

TEST(Shorthands, ranges_work_in_lists) {
  const Desired desired =
      expanded("[switches.a.ports.'vm[1-4]']\n[port-groups.g]\nports = ['a/vm[1-2]', 'a/vm4']\n");
  EXPECT_THAT(row_in(desired, catalog::port_group(), "g").texts("ports"),
              ElementsAre("a/vm1", "a/vm2", "a/vm4"));
}

TEST(Shorthands, each_mistake_gives_one_finding) {
  const std::string web = std::string(kWeb) + "ports.a.ip = '10.0.1.11'\n";
  const std::string uplink = web + "[[routers.r.uplink]]\nphysnet = 'p'\nnodes = 'n1'\nsnat = 'auto'\n";
  const std::string outside = uplink + "address = '203.0.113.2/24'\n";
  const std::vector<std::pair<std::string, std::string>> mistakes = {
      {"[routers.r]\n[switches.s]\nrouter = 'r'\n", "missing-key: switch `s` has `router`, but no `subnet`"},
      {"[switches.s]\nvlan = 7\n", "missing-key: switch `s` has `vlan`"},
      {"[switches.s]\nsubnet = '10.0.0.0/31'\n", "has no room"},
      {"[switches.s]\nsubnet = ['10.0.0.0/16', '10.0.1.0/24']\n", "overlap"},
      {"[switches.s]\nsubnet = 'fd00::/80'\nipv6-mode = 'slaac'\n", "SLAAC needs"},
      {web + "gateway = '10.0.2.1'\n", "gateway 10.0.2.1 is not a host address"},
      {web + "pool = '10.0.1.200-10.0.2.9'\n", "pool 10.0.1.200-10.0.2.9 is not within"},
      {web + "ports.'p[1-253]' = {}\n", "subnet-full: "},
      {web + "ports.b.ip = '10.0.1.11'\n", "duplicate-ip: "},
      {web + "ports.b.ip = '10.0.1.1'\n", "is the gateway"},
      {web + "ports.b.ip = '10.0.1.255'\n", "is not a host address"},
      {web + "ports.b = { ip = '10.0.1.12', addresses = ['unknown'] }\n", "has both `addresses` and `ip`"},
      {web + "ports.b.dns-name = 'a'\n", "would both have the DNS name a.web.internal"},
      {web + "ports.b.rate-limit = '100M'\n", "such as `100 Mbit/s`"},
      {web + "ports.b.security-groups = 'none'\n", "refers to security group `none`"},
      {web + "dhcp-options.mtu = 70000\n", "DHCP option `mtu`"},
      {web + "[port-groups.g]\nports = ['web/b[1-900]']\n", "unknown-reference: "},
      {web + "[port-groups.g]\nports = ['web/b[2-1]']\n", "bad-range: "},
      {"[security-groups.g]\n[port-groups.g]\n", "has the same name as one that kiln generates"},
      {"[security-groups.1st]\n", "a name that OVN cannot use"},
      {"[security-groups.g]\ningress = [{ from = '@h' }]\n", "`@h` is not defined"},
      {"[security-groups.g]\ningress = [{ from = '$h' }]\n", "address set `$h` is not defined"},
      {"[security-groups.g]\ningress = [{ from = '10.0.1.5/24' }]\n", "host bits"},
      {"[security-groups.g]\ningress = [{ from = [] }]\n", "empty-list: "},
      {"[security-groups.g]\ningress = [{ icmp = false }]\n", "would allow every protocol"},
      {"[security-groups.g]\ningress = [{ tcp = 1 }, { tcp = 1 }]\n", "has this rule twice"},
      {"[switches.s.ports.p]\n[security-groups.g]\negress = [{ to = 's/p' }]\n", "has no IP address"},
      {web + "[[routers.r.uplink]]\n", "has no `physnet`"},
      {uplink + "address = '203.0.113.2'\n", "has no prefix length"},
      {outside + "gateway = '198.51.100.1'\n", "is not another host"},
      {outside + "[routers.r.floating-ips]\n'203.0.113.9' = 'web/b'\n", "`web/b` is not defined"},
      {outside + "[routers.r.floating-ips]\n'203.0.113.9' = 'web/*'\n", "not a single port"},
      {outside + "[routers.r.floating-ips]\n'203.0.113.9' = '10.0.7.7'\n", "no network or route that leads"},
      {outside + "[routers.r.floating-ips]\n'2001:db8::9' = 'web/a'\n", "no address of that IP version"},
      {outside + "[routers.r.forwards]\n'203.0.113.2' = 'web/a:22'\n", "expected an IP address and a port"},
      {web + "[routers.r.floating-ips]\n'203.0.113.9' = 'web/a'\n", "nat-without-gateway: "},
      {web + "[load-balancers.l]\nrouter = 'r'\nvips.'[fd00::1]:80' = 'web/a'\n", "has no IPv6 address"},
      {web + "[load-balancers.l]\nrouter = 'r'\nhealth-check = true\nvips.'10.9.0.1' = 'web/a'\n",
       "cannot check the backends"},
      {web + "[load-balancers.l]\nrouter = 'r'\nhealth-check = true\nvips.'10.9.0.1:80' = '10.0.1.9:80'\n",
       "cannot check backend 10.0.1.9:80"},
      {outside + "[routers.r.floating-ips]\n'203.0.113.9' = 'web/a[1-2]'\n", "not a single port"},
      {outside + "[routers.r.floating-ips]\n'203.0.113.2' = 'web/a'\n", "uses for SNAT"},
      {outside + "gateway = '203.0.113.1'\n[routers.r.floating-ips]\n'203.0.113.1' = 'web/a'\n",
       "is the gateway of the uplink"},
      {outside + "[[routers.q.uplink]]\nphysnet = 'p'\nnodes = 'n1'\naddress = '203.0.113.2/24'\n",
       "both have 203.0.113.2"},
      {outside + "[routers.q]\npeers = 'r'\n[switches.s]\nrouter = 'q'\nsubnet = '10.1.0.0/24'\nports.p = "
                 "{}\n[routers.r.forwards]\n'203.0.113.2:22' = 's/p'\n",
       "is behind a peer"},
      {web + "[load-balancers.l]\nrouter = 'r'\nhealth-check = true\nhealth-check-options.interval = '5s'\n",
       "interval"},
      {"[security-groups.a-b]\n[security-groups.a_b]\n", "have the same name in OVN"},
      {web + "[routers.q]\npeers = 'q'\n", "names itself"},
      {web + "[routers.q]\npeers = 'r'\n[switches.s]\nrouter = 'q'\nsubnet = '10.0.0.0/16'\n",
       "cannot peer with"}};
  for (const auto& [tables, expected] : mistakes) {
    const Loaded loaded = in_memory::load_strictly(tables);
    std::vector<std::string> errors;
    for (const Diag& diag : loaded.diags.all()) {
      if (diag.severity == Severity::error) errors.push_back(diag.slug + ": " + diag.message);
      EXPECT_TRUE(diag.span.known()) << diag.message;
    }
    EXPECT_THAT(errors, ElementsAre(HasSubstr(expected))) << tables;
  }
}

}  // namespace
}  // namespace kiln::config::shorthands_test
