#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "model/row.h"

namespace kiln::config::logical_network_test {
namespace {

/// Two switches behind one router. Each case adds tables to this.
constexpr const char* kShop = R"(
[nodes."n[1-3]"]
address = "192.0.2.{n}"
[switches.web.ports.w1]
addresses = ["02:00:00:00:01:01 10.0.1.11"]
[switches.db.ports.d1]
addresses = ["02:00:00:00:02:01 10.0.2.11 fd00:2::11"]
[routers.edge.ports.web]
switch = "web"
mac = "02:00:00:00:01:fe"
networks = ["10.0.1.1/24"]
[routers.edge.ports.db]
switch = "db"
networks = ["10.0.2.1/24", "fd00:2::1/64"]
[port-groups.web]
ports = ["web/w1"]
[port-groups.db]
ports = ["db/d1"]
[address-sets.v6]
addresses = ["fd00::/8"]
)";
const std::string kGateway = "[routers.edge.options]\nchassis = \"n1\"\n";
const std::string kHaGroup = "[ha-chassis-groups.gw.members.a]\nchassis-name = \"n1\"\n";
const std::string kServer = R"(server_id = "10.0.1.1", server_mac = "02:00:00:00:01:fe", lease_time = 60)";

Loaded shop(const std::string& tables) {
  return in_memory::load_strictly(kShop + tables);
}

/// The ASCII text that a finding points at, if it is on one line.
std::string marked(const Loaded& loaded, const Span& span) {
  const std::string line =
      split(loaded.sources.at("kiln.toml"), '\n').at(static_cast<std::size_t>(span.line - 1));
  return line.substr(static_cast<std::size_t>(span.column - 1),
                     static_cast<std::size_t>(span.end_column - span.column));
}

struct Mistake {
  std::string tables;
  std::string finding;  ///< "error SLUG at TEXT"
  std::string mention = {};
};

void expect_findings(const std::vector<Mistake>& mistakes) {
  for (const Mistake& mistake : mistakes) {
    SCOPED_TRACE(mistake.tables);
    const Loaded loaded = shop(mistake.tables);
    EXPECT_EQ(loaded.diags.size(), 1U) << join(in_memory::findings(loaded), "\n");
    for (const Diag& diag : loaded.diags.all()) {
      EXPECT_EQ(fmt::format("{} {} at {}", to_string(diag.severity), diag.slug, marked(loaded, diag.span)),
                mistake.finding);
      EXPECT_TRUE((diag.message + ' ' + diag.help).contains(mistake.mention))
          << diag.message << ": " << diag.help;
    }
  }
}

void expect_clean(const std::vector<std::string>& cases) {
  for (const std::string& tables : cases)
    EXPECT_EQ(join(in_memory::findings(shop(tables)), "\n"), "") << tables;
}

std::string acl_written(const std::string& value, const std::string& direction = "to-lport") {
  return fmt::format(
      "[port-groups.web.acls.a]\ndirection = \"{}\"\npriority = 1\naction = \"drop\"\nmatch = {}\n",
      direction, value);
}
std::string acl(const std::string& match, const std::string& direction = "to-lport") {
  return acl_written('\'' + match + '\'', direction);
}
std::string policy(const std::string& match, const std::string& rest = "action = \"drop\"") {
  return "[routers.edge.policies.p]\npriority = 1\nmatch = '" + match + "'\n" + rest + '\n';
}
std::string reroute(const std::string& hops) {
  return policy("ip", "action = \"reroute\"\nnexthops = " + hops);
}
std::string port(const std::string& keys) {
  return "[switches.web.ports.p]\n" + keys + '\n';
}
std::string addressed(const std::string& addresses) {
  return port("addresses = [\"" + addresses + "\"]");
}
std::string router_port(const std::string& keys) {
  return "[routers.edge.ports.p]\n" + keys + '\n';
}
std::string route(const std::string& keys) {
  return "[routers.edge.routes.r]\nip-prefix = \"10.9.0.0/16\"\n" + keys + '\n';
}
std::string nat(const std::string& name, const std::string& type, const std::string& outer,
                const std::string& inner) {
  return fmt::format("[routers.edge.nat.{}]\ntype = \"{}\"\nexternal-ip = \"{}\"\nlogical-ip = \"{}\"\n",
                     name, type, outer, inner);
}
std::string dhcp(const std::string& options, const std::string& cidr = "10.0.1.0/24") {
  return fmt::format("[dhcp-options.d]\ncidr = \"{}\"\noptions = {{ {} }}\n", cidr, options);
}
const std::string kClient = addressed("02:00:00:00:01:09 10.0.1.19") + "dhcpv4-options = \"d\"\n";
std::string ipam(const std::string& keys) {
  return "[switches.web.other-config]\n" + keys + '\n';
}
std::string balancer(const std::string& vips, const std::string& holder = "switches.web") {
  return fmt::format("[{}]\nload-balancers = [\"l\"]\n[load-balancers.l]\nvips = {{ {} }}\n", holder, vips);
}

TEST(LogicalNetwork, matches_that_ovn_cannot_parse) {
  expect_findings({
      {acl("outport == @web && icmp4 || tcp"), "error bad-match at ||", "parentheses"},
      {acl("outport == @web & icmp4"), "error bad-match at &", "`&&`"},
      {acl("outport == @web && ipv4"), "error bad-match at ipv4", "`ip4`"},
      {acl_written(R"("ip4\u00a0&& tcp")"), R"(error bad-match at \u00a0)", "U+00A0"},
      {acl("ip4.src == $v6"), "error bad-match at $v6", "`ip6.src`"},
      {acl("ip4.src == {$db_ip4, $db_ip6}"), "error bad-match at $db_ip6"},
      {acl("tcp.dst[0..7] == $v6"), "error bad-match at $v6"},
      {acl("ip6.src < $v6"), "error bad-match at <"},
      {policy("tcp.dport == 80"), "error bad-match at tcp.dport", "policy `edge/p`"},
      {policy("inport == @web"), "error bad-match at @web", "$web_ip4"},
  });
}

TEST(LogicalNetwork, matches_that_may_not_work) {
  expect_findings({
      {acl(R"(outport == "w1")"), R"(warning unknown-in-match at "w1")", R"("web-w1")"},
      {acl(R"(outport == "web/w1")"), R"(warning unknown-in-match at "web/w1")", R"("web-w1")"},
      {acl("ip4.src == $db"), "warning unknown-in-match at $db", "`$db_ip4`"},
      {policy("ip4.src == $theirs"), "warning unknown-in-match at $theirs"},
      {policy(R"(is_chassis_resident("x"))"), R"(warning unknown-in-match at is_chassis_resident("x"))"},
      {acl("outport == @web", "from-lport"), "warning suspicious-match at outport"},
      {acl("inport == @db"), "warning suspicious-match at @db", "no port on switch `web`"},
      {acl(R"(inport == "db-d1")"), R"(warning suspicious-match at "db-d1")"},
      {policy(R"(inport == "web-w1")"), R"(warning suspicious-match at "web-w1")"},
      {acl("ip6.src == $db_ip4"), "warning suspicious-match at $db_ip4"},
      {acl("ip4.src == $web_ip6"), "warning suspicious-match at $web_ip6"},
      {acl("tcp && udp"), "warning suspicious-match at udp"},
      {acl("tcp // web"), "warning unverified-match at // web"},
      {acl("quic.version == 1"), "warning unverified-match at quic.version"},
  });
  expect_clean({acl("outport == @web && ip4.src == $db_ip4 && ip.proto == 6"),
                acl("ip6.src == {$v6, $db_ip6}"),
                acl(R"(inport == "web-to.edge.web" && outport == {"web-w1", "_MC_flood"})"),
                policy(R"(inport == "edge-web" && is_chassis_resident("cr-edge-db") // note)")});
}

TEST(LogicalNetwork, a_finding_points_into_every_kind_of_string) {
  for (const char* value :
       {R"("inport == \"web-w1\" && ipv4")", R"("\u0074cp && \U00000074cp && ipv4")", "'''tcp && ipv4'''",
        "\"\"\"\ntcp && \\\n    ipv4\"\"\"", "\"\"\"\r\ntcp && \\\r\n  \r\n ipv4\"\"\""})
    expect_findings({{acl_written(value), "error bad-match at ipv4"}});
  const Loaded loaded = shop(acl("/* \xc3\xa9\xe2\x82\xac */ ipv4"));
  ASSERT_EQ(loaded.diags.size(), 1U);
  EXPECT_EQ(loaded.diags.all()[0].span.column, 19) << "columns count characters, not bytes";
}

TEST(LogicalNetwork, names_of_ports) {
  expect_findings({
      {router_port(R"(peer = "web-w1")"), R"(error wrong-port at "web-w1")", "switch = \"web\""},
      {router_port(R"(peer = "theirs")"), R"(warning unknown-port at "theirs")"},
      {router_port("peer = \"b-q\"\n[routers.b.ports.q]"), R"(warning ignored-setting at "b-q")",
       "peer = \"edge-p\""},
      {port(R"(name = "edge-web")"), "error duplicate-port-name at [routers.edge.ports.web]"},
      {port("type = \"router\"\noptions.router-port = \"edge-dv\""), R"(warning unknown-port at "edge-dv")",
       "`edge-db`"},
      {port("type = \"router\"\noptions.router-port = \"db-d1\""), R"(error wrong-port at "db-d1")"},
      {port("type = \"router\"\noptions.router-port = \"edge-db\""),
       R"(warning ignored-setting at "edge-db")", "twice"},
      {route("nexthop = \"10.0.1.9\"\noutput-port = \"web\""), R"(warning unknown-port at "web")",
       "`edge-web`"},
      {route("nexthop = \"10.0.1.9\"\noutput-port = \"b-q\"\n[routers.b.ports.q]"),
       R"(error wrong-port at "b-q")"},
      {kGateway + nat("f", "dnat_and_snat", "10.0.2.99", "10.0.1.11") + R"(logical-port = "web/w1")",
       R"(warning unknown-port at "web/w1")", "`web-w1`"},
  });
  expect_clean({router_port("peer = \"b-q\"\n[routers.b.ports.q]\npeer = \"edge-p\"")});
}

TEST(LogicalNetwork, names_of_chassis) {
  const std::string workload = "[workloads.vm]\nnode = \"n2\"\nport = \"web/p\"\n";
  const std::string requesting = addressed("02:00:00:00:01:09") + "options.requested-chassis = ";
  expect_findings({
      {"[routers.edge.options]\nchassis = \"node3\"", R"(warning unknown-chassis at "node3")", "`n3`"},
      {"[ha-chassis-groups.g.members.a]\nchassis-name = \"n2.example.org\"",
       R"(warning unknown-chassis at "n2.example.org")", "`n2`"},
      {requesting + "\"n1,kvm\"", R"(warning unknown-chassis at "n1,kvm")", "`kvm`"},
      {requesting + "\"n1\"\n" + workload, R"(error wrong-chassis at "n2")"},
  });
  expect_clean({requesting + "\"n1,n2\"\n" + workload});
}

TEST(LogicalNetwork, switch_ports) {
  const std::string wire =
      port("type = \"localnet\"\naddresses = [\"unknown\"]\noptions.network_name = \"lan\"");
  const std::string subnet = ipam("subnet = \"10.0.1.0/24\"");
  expect_findings({
      {port(R"(type = "local")"), R"(error unknown-value at "local")"},
      {addressed("02:00:00:00:01:09 10.0.1.300"), R"(error bad-address at "02:00:00:00:01:09 10.0.1.300")"},
      {subnet + addressed("dynamic") + "port-security = true", "error dynamic-port-security at true"},
      {subnet + addressed("02:00:00:00:01:09 dynamic") + "port-security = true",
       "error dynamic-port-security at true"},
      {addressed("unknown") + "port-security = true", "warning ignored-setting at true", "every source"},
      {wire, R"(warning physnet-without-bridge at "lan")"},
      {port(R"(type = "localnet")"), R"(warning ignored-setting at "localnet")", "network_name"},
      {port(R"(options.router-port = "edge-web")"), R"(warning ignored-setting at "edge-web")", "type"},
      {port("tag-request = 7"), "warning ignored-setting at 7"},
      {port(R"(options.requested_chassis = "n1")"), "warning unknown-option at requested_chassis",
       "`requested-chassis`"},
      {port("options.requested-tnl-key = \"7\"\n[switches.web.ports.q]\noptions.requested-tnl-key = \"07\""),
       R"(warning ignored-setting at "07")"},
      {ipam("requested-tnl-key = \"7\"\n[routers.edge.options]\nrequested-tnl-key = \"07\""),
       R"(warning ignored-setting at "07")"},
  });
  expect_clean(
      {wire + "port-security = true\ntag-request = 7\n[defaults.node.bridges.br-lan]\nport = \"eth1\"",
       port("options.requested-tnl-key = \"7\"\n[switches.db.ports.q]\noptions.requested-tnl-key = \"7\"")});
}

TEST(LogicalNetwork, dynamic_addresses) {
  const std::string excluding = ipam("subnet = \"10.0.1.0/24\"") + "exclude_ips = ";
  expect_findings({
      {ipam(R"(subnet = "10.0.1.0")"), R"(error bad-address at "10.0.1.0")"},
      {ipam(R"(subnet = "fd00::/64")"), R"(error bad-address at "fd00::/64")", "ipv6_prefix"},
      {ipam(R"(ipv6_prefix = "fd00::/48")"), R"(error bad-address at "fd00::/48")"},
      {excluding + R"("10.0.1.2-10.0.1.9")", R"(error bad-address at "10.0.1.2-10.0.1.9")", "`..`"},
      {excluding + R"("10.0.1.2,10.0.1.9")", R"(error bad-address at "10.0.1.2,10.0.1.9")"},
      {excluding + R"("10.0.7.2")", R"(warning ignored-setting at "10.0.7.2")"},
      {addressed("dynamic"), R"(warning ignored-setting at ["dynamic"])"},
  });
  expect_clean(
      {excluding + "\"10.0.1.2 10.0.1.5..10.0.1.9\"\nipv6_prefix = \"fd00::\"\n" + addressed("dynamic")});
}

TEST(LogicalNetwork, routers) {
  expect_findings({
      {router_port(R"(mac = "02:00:00:00:01")"), R"(error bad-address at "02:00:00:00:01")"},
      {router_port(R"(networks = ["10.0.3.1"])"), R"(error bad-address at "10.0.3.1")"},
      {router_port(R"(networks = ["10.0.2.129/25"])"),
       R"(warning router-networks-overlap at ["10.0.2.129/25"])", "`edge/db`"},
      {router_port(R"(ipv6-ra-configs.address_mode = "stateful")"), R"(error unknown-value at "stateful")"},
      {route(R"(nexthop = "10.7.0.1")"), R"(error bad-address at "10.7.0.1")"},
      {route(R"(nexthop = "10.0.1.9/24")"), R"(error bad-address at "10.0.1.9/24")"},
      {"[routers.edge.routes.r]\nip-prefix = \"10.9.0.0/33\"\nnexthop = \"10.0.1.9\"",
       R"(error bad-address at "10.9.0.0/33")"},
      {reroute(R"(["10.7.0.1"])"), R"(error bad-address at ["10.7.0.1"])", "any network"},
      {reroute(R"(["10.0.2.9", "fd00:2::9"])"), R"(error bad-address at ["10.0.2.9", "fd00:2::9"])", "mix"},
      {reroute("[]"), "warning ignored-setting at []"},
      {policy("ip", "action = \"allow\"\nnexthops = [\"10.0.2.9\"]"),
       R"(warning ignored-setting at ["10.0.2.9"])"},
  });
  expect_clean(
      {reroute(R"(["10.0.2.9", "10.0.1.9"])"), router_port(R"(networks = ["10.0.3.1/24", "10.0.3.2/24"])")});
}

TEST(LogicalNetwork, gateways_and_nat) {
  const std::string floating = nat("f", "dnat_and_snat", "10.0.2.99", "10.0.1.11");
  const std::string gateway_port =
      kHaGroup + router_port("networks = [\"203.0.113.2/24\"]\nha-chassis-group = \"gw\"");
  const std::string second =
      "[routers.edge.ports.q]\nnetworks = [\"198.51.100.2/24\"]\nha-chassis-group = \"gw\"\n";
  expect_findings({
      {floating, "error nat-without-gateway at [routers.edge.nat.f]", "`uplink`"},
      {kGateway + gateway_port, R"(warning ignored-setting at "gw")", "one chassis"},
      {router_port("ha-chassis-group = \"gw\"\n[ha-chassis-groups.gw]"), R"(warning ignored-setting at "gw")",
       "no members"},
      {gateway_port + second + floating, R"(warning ignored-setting at "10.0.2.99")",
       "several gateway ports"},
      {kGateway + nat("f", "dnat", "10.0.2.99", "10.0.1.0/24"), R"(error bad-address at "10.0.1.0/24")"},
      {kGateway + nat("f", "snat", "10.0.2.99", "fd00::1"), R"(error bad-address at "fd00::1")"},
      {kGateway + nat("f", "snat", "10.0.2.99/32", "10.0.1.11"), R"(error bad-address at "10.0.2.99/32")"},
      {kGateway + floating + R"(external-mac = "02:00")", R"(error bad-address at "02:00")"},
  });
  expect_clean({kGateway + floating, gateway_port + floating,
                gateway_port + second + nat("s", "snat", "198.51.100.2", "10.0.1.0/24")});
}

TEST(LogicalNetwork, an_existing_ovn_may_have_unmanaged_gateways_and_chassis) {
  const Loaded loaded = in_memory::load_tables("[northbound]\nremote = \"unix:/run/nb.sock\"\n" +
                                               nat("s", "snat", "10.0.2.9", "10.0.1.0/24") +
                                               "[routers.other.options]\nchassis = \"theirs\"\n");
  ASSERT_EQ(loaded.diags.size(), 1U) << join(in_memory::findings(loaded), "\n");
  EXPECT_EQ(loaded.diags.all()[0].slug, "needs-unmanaged-part");
  EXPECT_TRUE(loaded.desired);
}

TEST(LogicalNetwork, a_partly_managed_router_may_have_unmanaged_gateways_and_ports) {
  const std::string partly = "[routers.edge]\npartly-managed = true\n";
  expect_findings({
      {partly + nat("s", "snat", "10.0.2.9", "10.0.1.0/24"),
       "warning needs-unmanaged-part at [routers.edge.nat.s]"},
      {partly + reroute(R"(["10.7.0.1"])"), R"(warning needs-unmanaged-part at ["10.7.0.1"])"},
      {partly + route(R"(nexthop = "10.7.0.1")"), R"(warning needs-unmanaged-part at "10.7.0.1")"},
      {"[routers.other]\npartly-managed = true\n" + reroute(R"(["10.7.0.1"])"),
       R"(error bad-address at ["10.7.0.1"])", "partly-managed"},
  });
}

TEST(LogicalNetwork, addresses_are_unique) {
  const std::string other = "[routers.other.ports.p]\nswitch = \"web\"\n";
  const std::string floating = kGateway + nat("f", "dnat_and_snat", "10.0.2.99", "10.0.1.11");
  expect_findings({
      {addressed("02:00:00:00:01:09 10.0.1.1"), R"(error duplicate-ip at ["02:00:00:00:01:09 10.0.1.1"])",
       "`edge/web`"},
      {addressed("02:00:00:00:01:FE"), R"(error duplicate-mac at ["02:00:00:00:01:FE"])"},
      {other + R"(networks = ["10.0.1.1/25"])", R"(error duplicate-ip at ["10.0.1.1/25"])"},
      {other + R"(mac = "02:00:00:00:01:FE")", R"(error duplicate-mac at "02:00:00:00:01:FE")"},
      {floating + nat("g", "dnat", "10.0.2.99", "10.0.1.12"), R"(error duplicate-ip at "10.0.2.99")",
       "`edge/f` and `edge/g`"},
      {kGateway + nat("s", "snat", "10.0.1.11", "10.0.2.0/24"),
       R"(error duplicate-ip at ["02:00:00:00:01:01 10.0.1.11"])"},
      {floating + "logical-port = \"web-w1\"\nexternal-mac = \"02:00:00:00:02:01\"",
       R"(error duplicate-mac at ["02:00:00:00:02:01 10.0.2.11 fd00:2::11"])"},
  });
  expect_clean(
      {kGateway + nat("s", "snat", "10.0.2.1", "10.0.1.0/24") + nat("t", "snat", "10.0.2.1", "10.0.3.0/24"),
       "[switches.apart.ports.p]\naddresses = [\"02:00:00:00:01:fe 10.0.1.1\"]",
       port(
           "type = \"router\"\noptions.router-port = \"b-q\"\naddresses = [\"02:00:00:00:01:aa 10.0.1.2\"]") +
           "[routers.b.ports.q]\nmac = \"02:00:00:00:01:aa\"\nnetworks = [\"10.0.1.2/24\"]"});
}

TEST(LogicalNetwork, load_balancers) {
  const std::string v6 = balancer(R"("[fd00::1]:80" = "[fd00:2::11]:80")");
  const std::string two =
      "[switches.web]\nload-balancers = [\"l\", \"m\"]\n[load-balancers.l.vips]\n\"10.8.0.1:53\" = "
      "\"10.0.2.5:53\"\n"
      "[load-balancers.m]\nvips.\"10.8.0.1:53\" = \"10.0.2.6:53\"\n";
  expect_findings({
      {balancer(R"("10.8.0.1:80" = "10.0.2.11")"), R"(error bad-address at "10.0.2.11")"},
      {balancer(R"("10.8.0.1" = "fd00::2")"), R"(error bad-address at "fd00::2")"},
      {balancer(R"("fd00::1:443" = "fd00::2:8443")"), R"(warning ambiguous-vip at "fd00::2:8443")",
       R"("[fd00::1]:443" = "[fd00::2]:8443")"},
      {v6 + R"(selection-fields = ["ip_src"])", R"(warning ignored-setting at ["ip_src"])", "ipv6_src"},
      {"[load-balancers.l]", "warning ignored-setting at [load-balancers.l]", "not attached"},
      {balancer("", "routers.edge"), R"(warning ignored-setting at ["l"])", "no gateway"},
      {two, R"(error duplicate-ip at "10.0.2.6:53")"},
      {balancer(R"("10.0.1.11" = "10.0.2.11")"), R"(warning vip-hides-address at "10.0.2.11")", "`web/w1`"},
      {balancer(R"("10.0.2.99" = "10.0.1.11")", "routers.edge") + kGateway +
           nat("s", "snat", "10.0.2.99", "10.0.1.0/24"),
       R"(warning vip-hides-address at "10.0.1.11")", "`edge/s`"},
  });
  expect_clean({v6 + R"(selection-fields = ["ip_src", "ipv6_src"])", two + R"(protocol = "udp")",
                balancer(R"("fd00::1:1" = "fd00:2::2:1")"),
                balancer(R"("10.0.2.1:80" = "10.0.1.11:80")", "routers.edge") + kGateway});
}

TEST(LogicalNetwork, backends_may_have_blanks_or_be_empty) {
  const Loaded loaded = shop(balancer(R"("10.8.0.1:80" = "10.0.2.5:80, 10.0.2.6:80", "10.8.0.2:80" = "")"));
  ASSERT_TRUE(loaded.desired && loaded.diags.empty());
  EXPECT_EQ(std::get<TextMap>(loaded.desired->find(catalog::load_balancer(), "l")->at("vips")),
            (TextMap{{"10.8.0.1:80", "10.0.2.5:80,10.0.2.6:80"}, {"10.8.0.2:80", ""}}));
}

TEST(LogicalNetwork, dhcp_mistakes) {
  expect_findings({
      {dhcp("mtu = 1400") + kClient, "error incomplete-dhcp at { mtu = 1400 }",
       "no `lease_time` and no `server_id` and no `server_mac`"},
      {dhcp("mtu = 1400"), "warning ignored-setting at { mtu = 1400 }"},
      {dhcp(kServer, "10.9.0.0/24") + kClient, R"(error outside-dhcp-network at "d")"},
      {dhcp(kServer) + "[defaults.port]\ndhcpv4-options = \"d\"", R"(warning ignored-setting at "d")",
       "`db/d1`"},
      {dhcp(R"(server_id = "fd00::1")", "fd00::/64"), R"(error bad-value at "fd00::1")", "MAC"},
      {dhcp(kServer + R"(, dns_servers = "10.0.1.2")"), R"(warning unknown-option at "10.0.1.2")",
       "`dns_server`"},
      {dhcp(kServer + R"(, dns_server = ["10.0.1.2", "fd00::2"])"),
       R"(error bad-value at ["10.0.1.2", "fd00::2"])"},
      {dhcp(kServer + R"(, dns_server = "{10.0.1.2")"), R"(error bad-value at "{10.0.1.2")"},
      {dhcp(kServer + R"(, classless_static_route = "10.9.0.0/16")"), R"(error bad-value at "10.9.0.0/16")",
       "pairs"},
      {dhcp(kServer + R"(, T1 = "1h")"), R"(error bad-value at "1h")"},
      {dhcp(kServer + ", T1 = -1"), "error bad-value at -1"},
      {dhcp(kServer + ", T1 = 4294967296"), "error bad-value at 4294967296"},
      {dhcp(kServer + ", mtu = 1.5"), "error wrong-type at 1.5", "an integer"},
      {dhcp(kServer + ", router = []"), "error wrong-type at []"},
      {dhcp(kServer + R"(, domain_name = ["a", "b"])"), R"(error wrong-type at ["a", "b"])", "a string"},
      {dhcp(kServer) + kClient + R"(options.hostname = '"vm')", R"(error bad-value at '"vm')"},
  });
}

TEST(LogicalNetwork, dhcp_values_are_converted_once) {
  struct Conversion {
    std::string key, written, stored;
  };
  for (const auto& [key, written, stored] : std::vector<Conversion>{
           {"T2", "4294967295", "4294967295"},
           {"arp_cache_timeout", R"("3000")", "3000"},
           {"ip_forward_enable", "true", "1"},
           {"router_discovery", R"("false")", "0"},
           {"router", R"(["10.0.1.1"])", "10.0.1.1"},
           {"dns_server", R"(["10.0.1.2", "10.0.1.3"])", "{10.0.1.2, 10.0.1.3}"},
           {"dns_server", R"("10.0.1.2,10.0.1.3")", "{10.0.1.2, 10.0.1.3}"},
           {"dns_server", R"("{10.0.1.2,10.0.1.3}")", "{10.0.1.2,10.0.1.3}"},
           {"classless_static_route", R"(["10.9.0.0/16,10.0.1.9", "0.0.0.0/0 10.0.1.1"])",
            "{10.9.0.0/16, 10.0.1.9, 0.0.0.0/0, 10.0.1.1}"},
           {"domain_name", R"("example.org")", R"("example.org")"},
           {"bootfile_name", R"('boot\x64 "a"')", R"("boot\\x64 \"a\"")"},
           {"domain_search_list", R"(["a.example", "b.example"])", R"("a.example,b.example")"},
           {"tftp_server", R"("10.0.1.2")", "10.0.1.2"},
           {"tftp_server", R"("boot.example")", R"("boot.example")"}})
    // `kiln import` writes the stored form, so that form must stay as it is.
    for (const std::string& value : {written, '\'' + stored + '\''}) {
      const Loaded loaded = shop(dhcp(kServer + ", " + key + " = " + value) + kClient);
      ASSERT_EQ(join(in_memory::findings(loaded), "\n"), "") << value;
      EXPECT_EQ(std::get<TextMap>(loaded.desired->find(catalog::dhcp_options(), "d")->at("options")).at(key),
                stored);
    }
  expect_clean({dhcp(
      R"(server_id = "02:00:00:00:00:01", dns_server = ["fd00::2"], dhcpv6_stateless = true, fqdn = "a")",
      "fd00::/64")});
}

TEST(LogicalNetwork, the_host_name_of_a_port_is_quoted_once) {
  for (const std::string value : {R"("vm1")", R"('"vm1"')"}) {
    const Loaded loaded = shop(dhcp(kServer) + kClient + "options.hostname = " + value);
    ASSERT_TRUE(loaded.desired);
    EXPECT_EQ(std::get<TextMap>(loaded.desired->find(catalog::logical_switch_port(), "web/p")->at("options"))
                  .at("hostname"),
              R"("vm1")");
  }
}

std::string monitored(const std::string& mapping, const std::string& vip = "10.0.1.80:80",
                      const std::string& more = "") {
  return fmt::format(R"([switches.web]
load-balancer-groups = ["all"]
[load-balancer-groups.all]
load-balancers = ["lb"]
[load-balancers.lb]
vips = {{ "10.0.1.80:80" = "10.0.1.11:80" }}
ip-port-mappings = {{ {} }}
health-checks.h = {{ vip = "{}" }}
{})",
                     mapping.empty() ? "" : R"("10.0.1.11" = ")" + mapping + '"', vip, more);
}

TEST(LogicalNetwork, health_checks_that_cannot_probe) {
  const std::string good = "web-w1:10.0.1.254";
  expect_clean({monitored(good), monitored("elsewhere:10.0.1.254:zone2")});
  expect_findings({
      {monitored(good, "10.0.1.80"), R"(error bad-health-check at "10.0.1.80")"},
      {monitored(good, "10.0.1.80:81"), R"(error bad-health-check at "10.0.1.80:81")"},
      {monitored(good, "10.0.1.80:80", "protocol = \"sctp\""), "error bad-health-check at h", "SCTP"},
      {monitored(""), "error bad-health-check at {  }", "gets no traffic"},
      {monitored("web-w1"), R"(error bad-health-check at "web-w1")", "no valid source"},
      {monitored("web-w1:[fd00::1]"), R"(error bad-health-check at "web-w1:[fd00::1]")"},
      {monitored("w1:10.0.1.254"), R"(warning unknown-port at "w1:10.0.1.254")", "`web-w1`"},
      {monitored("web-w1:10.0.1.1"), R"(warning health-check-source at "web-w1:10.0.1.1")",
       "router's address"},
      {monitored("web-w1:10.0.9.1"), R"(warning health-check-source at "web-w1:10.0.9.1")", "10.0.1.0/24"},
  });
}

TEST(LogicalNetwork, dns_records_that_never_match) {
  const std::string set = "[switches.web]\ndns-records = [\"d\"]\n[dns.d.records]\n";
  expect_clean(
      {set + R"("a.example" = "10.0.1.11, fd00::1")", set + R"("11.1.0.10.in-addr.arpa" = "a.example")"});
  expect_findings(
      {{set + R"("A.example" = "10.0.1.11")", R"(error bad-dns-record at "10.0.1.11")", "\"a.example\""},
       {set + R"("a.example." = "10.0.1.11")", R"(error bad-dns-record at "10.0.1.11")"},
       {set + R"(a = "b.example")", R"(error bad-dns-record at "b.example")"},
       {"[dns.d]", "warning ignored-setting at [dns.d]"}});
}

TEST(LogicalNetwork, rules_of_a_switch_are_checked_like_those_of_a_port_group) {
  for (const std::string head :
       {"[switches.web.acls.a]\naction = \"drop\"\n", "[switches.web.qos.a]\naction.dscp = 0\n"}) {
    const std::string rule = head + "direction = \"from-lport\"\npriority = 1\nmatch = ";
    expect_clean({rule + "'inport == @web'", rule + "'inport == \"web-w1\"'"});
    expect_findings({{rule + "'tcp.dport == 1'", "error bad-match at tcp.dport"},
                     {rule + "'inport == @db'", "warning suspicious-match at @db", "switch `web`"},
                     {rule + "'outport == @web'", "warning suspicious-match at outport"},
                     {rule + "'inport == \"db-d1\"'", "warning suspicious-match at \"db-d1\""}});
  }
}

TEST(LogicalNetwork, meters_and_rates) {
  const std::string meter = "[meters.logs]\nunit = \"pktps\"\n";
  const std::string band = meter + "bands.a.rate = 4294967295\n";
  const std::string qos = "[switches.web.qos.a]\ndirection = \"to-lport\"\npriority = 1\nmatch = \"ip\"\n";
  expect_clean({band + acl("ip") + "meter = \"logs\"", qos + "bandwidth.rate = 4294967295"});
  expect_findings({{meter, "error missing-key at [meters.logs]", "bands"},
                   {band + "bands.a.moved = \"other/a\"", R"(error bad-value at "other/a")"},
                   {band + acl("ip") + "meter = \"log\"", R"(warning unknown-meter at "log")", "`logs`"},
                   {"[copp.c]\nmeters.arp = \"log\"", R"(warning unknown-meter at "log")"},
                   {qos + "bandwidth = { burst = 1 }", "warning ignored-setting at { burst = 1 }"},
                   {qos + "bandwidth.speed = 1", "error unknown-key at speed"},
                   {qos + "bandwidth.rate = \"1\"", R"(error wrong-type at "1")"},
                   {qos + "action.dscp = 64", "error out-of-range at 64"}});
}

TEST(LogicalNetwork, settings_that_exclude_or_need_each_other) {
  const std::string rule = nat("n", "snat", "10.0.2.9", "10.0.1.0/24");
  const std::string chassis =
      "[routers.edge.ports.out]\nnetworks = [\"203.0.113.2/24\"]\ngateway-chassis.a = { chassis-name = "
      "\"n1\" }\n";
  const std::string session = "logical-port = \"edge-web\"\ndst-ip = \"10.0.1.9\"\n";
  const std::string port = "[switches.web.ports.p]\n";
  expect_clean({chassis + rule + "gateway-port = \"edge/out\"\nexternal-port-range = \"1-9\""});
  expect_findings({
      {kHaGroup + chassis + "ha-chassis-group = \"gw\"", "warning ignored-setting at a", "`gateway-chassis`"},
      {kGateway + rule + "allowed-ext-ips = \"v6\"\nexempted-ext-ips = \"v6\"",
       R"(error conflicting-settings at "v6")"},
      {kGateway + "[routers.b.ports.p]\n" + rule + "gateway-port = \"b/p\"", R"(error wrong-port at "b/p")"},
      {kGateway + rule + "external-port-range = \"9-1\"", R"(error bad-value at "9-1")"},
      {kGateway + rule + "match = 'tcp.dport == 1'", "error bad-match at tcp.dport"},
      {"[bfd-sessions.a]\n" + session + "[bfd-sessions.b]\n" + session,
       R"(error duplicate-row at "10.0.1.9")"},
      {"[bfd-sessions.a]\nlogical-port = \"edge-wbe\"\ndst-ip = \"10.0.1.9\"",
       R"(error wrong-port at "edge-wbe")", "did you mean `edge-web`?"},
      {"[routers.off]\nenabled = false\nports.a.networks = ['10.7.0.1/24']\n[bfd-sessions.a]\nlogical-port = "
       "\"off-a\"\ndst-ip = '10.7.0.2'",
       R"(error wrong-port at "off-a")"},
      {"[global]\noptions.mac_prefix = \"0A:00:00\"", R"(error bad-value at "0A:00:00")"},
      {"[global]\noptions.max_tunid = \"1\"", R"(error conflicting-settings at "1")"},
      {"[mirrors.m]\nfilter = \"both\"\ntype = \"gre\"\nsink = \"tap\"", R"(error bad-address at "tap")"},
      {port + "type = \"external\"", R"(warning ignored-setting at "external")"},
      {port + "parent-name = \"web-w1\"", R"(warning ignored-setting at "web-w1")", "tag-request"},
      {port + "allowed-addresses = [\"10.0.1.0/28\"]", R"(warning ignored-setting at ["10.0.1.0/28"])"},
      {port + "allowed-addresses = [\"10.0.1.1 10.0.1.2\"]", R"(error bad-address at "10.0.1.1 10.0.1.2")"},
  });
}

TEST(LogicalNetwork, generated_rows_have_no_findings) {
  expect_clean({R"([bgp]
password = { env = "B" }
import = ["0.0.0.0/0"]
[defaults.node.bgp]
interfaces = ["eth2"]
[[routers.edge.uplink]]
bgp = ["n1", "n2", "n3"]
snat = "auto"
address = "203.0.113.1"
)" + nat("f", "dnat_and_snat", "203.0.113.11", "10.0.1.11")});
}

TEST(Doubts, settings_that_a_release_accepted_are_errors_only_if_strict) {
  const std::string nat = "type = 'dnat'\nexternal-ip = '203.0.113.9'\nlogical-ip = ";
  const std::vector<std::string> accepted = {
      acl("ipv4"),
      acl("ip4.src == $v6"),
      policy("inport == @web"),
      reroute("['10.7.0.1']"),
      reroute("['10.0.1.5', 'fd00:2::5']"),
      router_port("peer = 'web-w1'"),
      router_port("ipv6-ra-configs.address_mode = 'stateful'"),
      port("addresses = ['02:00:00:00:0c:99 dynamic']\nport-security = true"),
      port("addresses = ['02:00:00:00:01:fe 10.0.1.1']"),
      dhcp("mtu = '1400'") + kClient,
      dhcp(kServer, "10.9.0.0/24") + kClient,
      dhcp(kServer + ", router = 'gateway'"),
      "[routers.edge.nat.a]\n" + nat + "'10.0.1.11'",
      kGateway + "[routers.edge.nat.a]\n" + nat + "'10.0.1.11'\n[routers.edge.nat.b]\n" + nat + "'10.0.2.11'",
      "[switches.web.other-config]\nexclude_ips = '10.0.1.2-10.0.1.9'",
      "[switches.web.other-config]\nipv6_prefix = 'fd00::/48'",
      "[switches.web.other-config]\nsubnet = 'fd00::/64'",
      R"([switches.web.ports.w1.options]
         requested-chassis = 'n1'
         [workloads]
         w = { node = 'n2', port = 'web/w1' })",
      R"([switches.web]
         load-balancers = ['a', 'b']
         [load-balancers]
         a.vips.'10.9.0.1' = '10.0.1.11'
         b.vips.'10.9.0.1' = '10.0.2.11')",
      "[defaults.node]\nencap.types = ['vxlan']\n[switches.big.ports.'p[1-2048]']",
      R"([packages]
         ovn = '24.03'
         [nodes.n4]
         address = '192.0.2.4'
         encap = { ip = '192.0.2.4', ips = ['192.0.2.4', '192.0.2.5'] })",
      R"([nodes.n4]
         address = '192.0.2.4'
         bgp = { daemon = 'frr', asn = 65001, interfaces = ['a', 'b'], peers = { a = 'fe80::1', b = 'fe80::1' } })"};
  for (const std::string& tables : accepted) {
    SCOPED_TRACE(tables);
    const Loaded loaded = in_memory::load_tables(kShop + tables);
    EXPECT_TRUE(loaded.desired) << join(in_memory::findings(loaded), "\n");
    EXPECT_FALSE(loaded.diags.empty());
    EXPECT_FALSE(shop(tables).desired);
  }
}

TEST(Doubts, a_policy_may_reroute_to_a_link_local_address) {
  EXPECT_EQ(join(in_memory::findings(shop(reroute("['fe80::ff:fe00:1']"))), "\n"), "");
}

TEST(Doubts, the_name_of_a_switch_is_not_a_range) {
  const Loaded loaded = shop("[switches.'net[1-3]'.ports.p]\n[port-groups.g]\nports = ['net[1-3]/p']");
  EXPECT_TRUE(loaded.desired) << join(in_memory::findings(loaded), "\n");
}

TEST(Doubts, a_bfd_session_that_crashes_northd_is_always_an_error) {
  const Loaded loaded = in_memory::load_tables(
      std::string(kShop) + "[bfd-sessions.b]\nlogical-port = 'web-w1'\ndst-ip = '10.0.1.11'");
  EXPECT_FALSE(loaded.desired);
  EXPECT_EQ(loaded.diags.all().at(0).slug, "wrong-port");
}

}  // namespace
}  // namespace kiln::config::logical_network_test
