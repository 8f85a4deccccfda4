#include "catalog/shorthand_keys.h"

#include <optional>
#include <string>
#include <vector>

#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

std::vector<RowKey> switch_shorthands() {
  return {
      {.field = {.name = "subnet",
                 .doc = "IPv4 and IPv6 networks of the switch. Its gateway, DHCP, router advertisements, DNS "
                        "names and the addresses of its ports follow from them.",
                 .format = Format::network,
                 .example = "[\"10.0.1.0/24\", \"fd00:1::/64\"]",
                 .own = true,
                 .or_one = true},
       .otherwise = std::vector<std::string>()},
      {.field = {.name = "router",
                 .doc = "Router that is the gateway of the subnets. kiln adds the router port "
                        "`<router>/<switch>`. An empty string overrides a default.",
                 .format = Format::network_name,
                 .reference = "routers",
                 .example = "\"edge\"",
                 .may_be_empty = true}},
      {.field = {.name = "gateway",
                 .doc = "Gateway addresses. Defaults to the first address of each subnet.",
                 .format = Format::ip,
                 .example = "\"10.0.1.254\"",
                 .own = true,
                 .or_one = true},
       .otherwise = std::vector<std::string>()},
      {.field = {.name = "pool",
                 .doc =
                     "Ranges from which kiln allocates the addresses of ports. Defaults to the whole subnet.",
                 .format = Format::ip_range,
                 .example = "\"10.0.1.100-10.0.1.199\"",
                 .own = true,
                 .or_one = true},
       .otherwise = std::vector<std::string>()},
      {.field = {.name = "dhcp",
                 .doc = "If false, OVN answers no DHCP requests in the subnets.",
                 .example = "false"},
       .otherwise = true},
      {.field = {.name = "dhcp-options",
                 .doc = "DHCPv4 options that are added to the generated ones, or replace them. They are "
                        "written as in [dhcp-options].",
                 .example = "{ lease_time = 600, ntp_server = [\"192.0.2.123\"] }"},
       .otherwise = TextMap()},
      {.field = {.name = "dhcpv6-options",
                 .doc = "The same for DHCPv6.",
                 .example = "{ domain_search = \"example.org\" }"},
       .otherwise = TextMap()},
      {.field =
           {.name = "dhcp-servers",
            .doc = "IPv4 addresses of the DHCP servers and relays of ports that OVN does not serve. Security "
                   "groups allow DHCP only with these. Defaults to the hosts of the subnet.",
            .format = Format::ip,
            .example = "[\"172.20.0.67\"]",
            .or_one = true},
       .otherwise = std::vector<std::string>()},
      {.field = {.name = "ipv6-mode",
                 .doc =
                     "How hosts get their IPv6 address. The two modes with SLAAC need subnets of length 64.",
                 .choices = {"dhcpv6-stateful", "dhcpv6-stateless", "slaac"},
                 .example = "\"slaac\""},
       .otherwise = "dhcpv6-stateful"},
      {.field = {.name = "mtu",
                 .doc = "MTU that DHCP and router advertisements announce. Defaults to 1400, or to none with "
                        "`physnet`.",
                 .minimum = 576,
                 .maximum = 9000,
                 .unit = "bytes",
                 .example = "1442"},
       .otherwise = std::optional<int>()},
      {.field =
           {.name = "dns",
            .doc =
                "If false, the ports of the switch get no DNS names, and OVN answers none of their queries.",
            .example = "false"},
       .otherwise = true},
      {.field = {.name = "dns-domain",
                 .doc = "Domain of the ports' DNS names. Defaults to `<switch>.internal`.",
                 .format = Format::domain_name,
                 .example = "\"shop.internal\""}},
      {.field =
           {.name = "dns-authoritative",
            .doc = "If false, OVN passes on the queries that it cannot answer, also those for a port's name "
                   "or to the gateway. It then does so for the names on all switches of the router.",
            .example = "false"},
       .otherwise = true},
      {.field = {.name = "dns-servers",
                 .doc = "Resolvers that hosts use. OVN answers queries for the ports' names itself, and "
                        "passes the others on. Defaults to the gateway, which resolves nothing else.",
                 .format = Format::ip,
                 .example = "[\"192.0.2.53\"]",
                 .or_one = true},
       .otherwise = std::vector<std::string>()},
      {.field = {.name = "physnet",
                 .doc = "Physical network that the switch is bridged to, through a port of type `localnet`.",
                 .format = Format::physnet,
                 .example = "\"public\""}},
      {.field = {.name = "vlan",
                 .doc = "VLAN on the physical network. By default, packets are not tagged.",
                 .minimum = 1,
                 .maximum = 4094,
                 .example = "100"},
       .otherwise = std::optional<int>()},
      {.field = {.name = "security-groups",
                 .doc = "Security groups of every port of the switch, in addition to the port's own.",
                 .format = Format::network_name,
                 .reference = "security-groups",
                 .example = "[\"base\"]",
                 .or_one = true},
       .otherwise = std::vector<std::string>()},
      {.field = {.name = "exclusive",
                 .doc = "If true, an unmanaged ACL on this switch is drift, and `kiln apply` removes it.",
                 .example = "true"},
       .otherwise = false}};
}

std::vector<RowKey> switch_port_shorthands() {
  return {
      {.field = {.name = "ip",
                 .doc = "IP addresses of the port, instead of `addresses`. For each IP version of the "
                        "switch's subnets that is missing here, kiln allocates an address and keeps it.",
                 .format = Format::ip,
                 .example = "\"10.0.1.11\"",
                 .own = true,
                 .or_one = true},
       .otherwise = std::vector<std::string>()},
      {.field = {.name = "mac",
                 .doc = "MAC address of the port, instead of `addresses`. By default, it is derived from the "
                        "names of the deployment and the port.",
                 .format = Format::mac,
                 .example = "\"02:ac:10:ff:00:11\"",
                 .own = true}},
      {.field = {.name = "dns-name",
                 .doc = "First part of each DNS name of the port. The first is also its reverse name. "
                        "Defaults to the port's name in the configuration.",
                 .format = Format::domain_name,
                 .minimum = 1,
                 .example = "\"www\"",
                 .own = true,
                 .or_one = true},
       .otherwise = std::vector<std::string>()},
      {.field = {.name = "shared-addresses",
                 .doc =
                     "IP addresses that move between this port and others of its switch, as with keepalived. "
                     "The ports may use them, and may exchange VRRP.",
                 .format = Format::ip,
                 .example = "\"10.0.1.100\"",
                 .or_one = true},
       .otherwise = std::vector<std::string>()},
      {.field = {.name = "security-groups",
                 .doc = "Security groups of the port. Traffic passes if any of them allows it.",
                 .format = Format::network_name,
                 .reference = "security-groups",
                 .example = "[\"web\"]",
                 .or_one = true},
       .otherwise = std::vector<std::string>()},
      {.field =
           {.name = "rate-limit",
            .doc =
                "Highest rate at which the port sends, and at which it receives. Excess packets are dropped.",
            .format = Format::bit_rate,
            .example = "\"100 Mbit/s\""}},
      {.field = {.name = "ingress-rate-limit",
                 .doc = "Highest rate at which the port receives. It overrides `rate-limit`.",
                 .format = Format::bit_rate,
                 .example = "\"1 Gbit/s\""}},
      {.field = {.name = "egress-rate-limit",
                 .doc = "Highest rate at which the port sends. It overrides `rate-limit`.",
                 .format = Format::bit_rate,
                 .example = "\"10 Mbit/s\""}}};
}

std::vector<RowKey> router_shorthands() {
  return {
      {.field = {.name = "partly-managed",
                 .doc =
                     "If true, the router may have ports or a gateway that kiln does not manage. A "
                     "missing gateway or next hop is then never an error in `kiln validate`, and `kiln plan` "
                     "looks for it in the database. `[northbound]` implies this.",
                 .example = "true"},
       .otherwise = false},
      {.field = {.name = "floating-ips",
                 .doc = "Maps external addresses to ports or to internal addresses. All traffic is "
                        "translated in both directions.",
                 .example = "{ \"203.0.113.11\" = \"web/web1\" }"},
       .otherwise = TextMap()},
      {.field = {.name = "forwards",
                 .doc = "Port forwards, from `ADDRESS:PORT` or `ADDRESS:PORT/udp` to `SWITCH/PORT:PORT` or "
                        "to an internal `ADDRESS:PORT`.",
                 .example = "{ \"203.0.113.2:8443\" = \"web/web2:443\" }"},
       .otherwise = TextMap()},
      {.field =
           {.name = "peers",
            .doc =
                "Routers to connect this one to. Each side gets routes to the networks of the other's ports.",
            .format = Format::network_name,
            .reference = "routers",
            .example = "[\"backend\"]",
            .or_one = true},
       .otherwise = std::vector<std::string>()}};
}

std::vector<RowKey> load_balancer_shorthands() {
  return {
      {.field = {.name = "router",
                 .doc = "Attaches the load balancer to this router and to its switches, so that it serves "
                        "clients outside and inside.",
                 .format = Format::network_name,
                 .reference = "routers",
                 .example = "\"edge\""}},
      {.field = {.name = "dns-name",
                 .doc = "First part of each DNS name of the virtual addresses. The domains are those of the "
                        "switches that have a virtual address or a backend.",
                 .format = Format::domain_name,
                 .minimum = 1,
                 .example = "\"shop\"",
                 .or_one = true},
       .otherwise = std::vector<std::string>()},
      {.field = {.name = "health-check",
                 .doc = "If true, OVN probes the backends, and sends no connections to those that fail.",
                 .example = "true"},
       .otherwise = false},
      {.field = {.name = "health-check-options",
                 .doc = "Load_Balancer_Health_Check.options: `interval` and `timeout` in seconds, "
                        "`success_count` and `failure_count`. Each defaults to 2.",
                 .example = "{ interval = \"5\" }",
                 .keys = health_check_settings()},
       .otherwise = TextMap()}};
}

std::vector<Field> health_check_settings() {
  return {{.name = "failure_count", .minimum = 1, .maximum = 86400},
          {.name = "interval", .minimum = 1, .maximum = 86400},
          {.name = "success_count", .minimum = 1, .maximum = 86400},
          {.name = "timeout", .minimum = 1, .maximum = 86400}};
}

}  // namespace kiln::catalog
