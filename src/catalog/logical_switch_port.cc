#include "catalog/catalog.h"
#include "catalog/port_security.h"
#include "catalog/shorthand_keys.h"

// ovn-nb(5), Logical_Switch_Port: it lives only while its switch refers to it.

namespace kiln::catalog {
namespace {

std::vector<RowKey> port_keys_without_column() {
  std::vector<RowKey> keys = switch_port_shorthands();
  keys.push_back(
      {.field = {.name = "allowed-addresses",
                 .doc = "With `port-security`, more addresses that the port may send from. An IP address or "
                        "a network is allowed with the port's own MAC. \"MAC [IP…]\" allows another MAC.",
                 .format = Format::allowed_address,
                 .example = R"(["172.16.255.100", "198.51.100.0/28"])"},
       .otherwise = std::vector<std::string>(),
       .column = ""});
  return keys;
}

}  // namespace

const RowKind& logical_switch_port() {
  static const RowKind kKind{
      .name = "logical-switch-port",
      .called = "logical switch port",
      .one = "port",
      .what = "A port of a logical switch (ovn-nb(5)).",
      .table = "Logical_Switch_Port",
      .block = {.name = "ports",
                .doc =
                    "Logical_Switch_Port rows, by name. A range such as `vm[1-20]` declares several ports.",
                .format = Format::network_name,
                .example = "vm1",
                .own = true,
                .takes_ranges = true},
      .parent = logical_switch,
      .held_in = "ports",
      .on = "switch",
      .needs_parent = "the port belongs to this switch",
      .keeps_parent = true,
      .keys =
          {{.field =
                {.name = "name",
                 .doc =
                     "Logical_Switch_Port.name, which is also the iface-id. Defaults to `<switch>-<port>`.",
                 .format = Format::northbound_name,
                 .example = "\"ls1-vm1\"",
                 .own = true},
            .column = "name"},
           {.field = {.name = "addresses",
                      .doc = "Logical_Switch_Port.addresses: \"MAC [IP…]\", \"MAC dynamic\", \"dynamic\", "
                             "\"unknown\" or \"router\".",
                      .format = Format::port_address,
                      .example = "[\"02:ac:10:ff:00:11 172.16.255.11\"]"},
            .otherwise = std::vector<std::string>(),
            .column = "addresses"},
           {.field = {.name = "port-security",
                      .doc = "If true, the port may send only from its `addresses` "
                             "(Logical_Switch_Port.port_security). It is true by default for a port that has "
                             "`ip` or `mac`, or an allocated address.",
                      .example = "true"},
            .otherwise = false,
            .column = "port_security",
            .derived = port_security,
            .recover = recover_allowed_addresses},
           {.field = {.name = "enabled",
                      .doc = "Logical_Switch_Port.enabled: if false, the port drops all packets.",
                      .example = "true"},
            .otherwise = true,
            .column = "enabled"},
           {.field =
                {.name = "options",
                 .doc =
                     "Logical_Switch_Port.options, with OVN's key names. Keys set by other tools are kept.",
                 .example = "{ hostname = \"vm1\", qos_max_rate = \"100000000\" }",
                 .keys = {{.name = "disable_arp_nd_rsp", .choices = {"true", "false"}},
                          {.name = "disable_garp_rarp", .choices = {"true", "false"}},
                          {.name = "force_fdb_lookup", .choices = {"true", "false"}},
                          {.name = "mcast_flood", .choices = {"true", "false"}},
                          {.name = "mcast_flood_reports", .choices = {"true", "false"}},
                          {.name = "requested-tnl-key", .minimum = 1, .maximum = 32767}},
                 .other_keys = {"activation-strategy",
                                "arp_proxy",
                                "ct-zone-limit",
                                "enable_router_port_acl",
                                "ethtype",
                                "exclude-lb-vips-from-garp",
                                "exclude-router-ips-from-garp",
                                "failure_count",
                                "hostname",
                                "iface-id-ver",
                                "interval",
                                "is-nf",
                                "l2gateway-chassis",
                                "localnet_learn_fdb",
                                "lsp_learn_mac",
                                "nat-addresses",
                                "network_name",
                                "nf-linked-port",
                                "pkt_clone_type",
                                "qos_burst",
                                "qos_max_rate",
                                "qos_min_rate",
                                "receive_multicast",
                                "requested-chassis",
                                "router-port",
                                "success_count",
                                "timeout",
                                "vif-plug-mtu-request",
                                "vif-plug-type",
                                "virtual-ip",
                                "virtual-parents",
                                "vtep-logical-switch",
                                "vtep-physical-switch"}},
            .otherwise = TextMap(),
            .column = "options"},
           {.field = {.name = "dhcpv4-options",
                      .doc = "Logical_Switch_Port.dhcpv4_options: the DHCP option set that OVN uses to reply "
                             "to this port.",
                      .format = Format::network_name,
                      .reference = "dhcp-options",
                      .example = "\"office\""},
            .column = "dhcpv4_options",
            .refers_to = dhcp_options},
           {.field = {.name = "type",
                      .doc = "Logical_Switch_Port.type. Set the options that the type requires in `options`. "
                             "Defaults to an ordinary workload port.",
                      .choices = {"router", "localnet", "localport", "virtual", "external", "l2gateway",
                                  "remote", "vtep"},
                      .example = "\"localport\"",
                      .own = true},
            .column = "type"},
           {.field = {.name = "tag-request",
                      .doc = "Logical_Switch_Port.tag_request: the VLAN of a localnet port or of a "
                             "container. With 0, OVN chooses the VLAN of a container.",
                      .minimum = 0,
                      .maximum = 4095,
                      .example = "100",
                      .own = true},
            .otherwise = std::optional<int>(),
            .column = "tag_request"},
           {.field = {.name = "parent-name",
                      .doc = "Logical_Switch_Port.parent_name: for a container, the name in OVN of the port "
                             "of its virtual machine. Set `tag-request` too.",
                      .format = Format::northbound_name,
                      .example = R"("ls1-vm1")",
                      .own = true},
            .column = "parent_name"},
           {.field = {.name = "dhcpv6-options",
                      .doc = "Logical_Switch_Port.dhcpv6_options: the DHCP option set that OVN uses to reply "
                             "to DHCPv6 requests of this port.",
                      .format = Format::network_name,
                      .reference = "dhcp-options",
                      .example = R"("office6")"},
            .column = "dhcpv6_options",
            .refers_to = dhcp_options,
            .opt_in = true},
           {.field = {.name = "ha-chassis-group",
                      .doc = "Logical_Switch_Port.ha_chassis_group: the chassis that answer the DHCP and DNS "
                             "requests of a port of type `external`.",
                      .format = Format::network_name,
                      .reference = "ha-chassis-groups",
                      .example = R"("gateways")"},
            .column = "ha_chassis_group",
            .refers_to = ha_chassis_group,
            .strong = true},
           {.field = {.name = "mirrors",
                      .doc = "Logical_Switch_Port.mirror_rules. Unmanaged mirrors stay attached.",
                      .format = Format::network_name,
                      .reference = "mirrors",
                      .example = R"(["tap"])"},
            .otherwise = std::vector<std::string>(),
            .column = "mirror_rules",
            .refers_to = mirror}},
      .moved = {.name = "moved",
                .doc = "Previous name in the configuration, as `<switch>/<port>`. The row is renamed, not "
                       "recreated. Not needed if the port keeps its `name`.",
                .format = Format::port_key,
                .example = "\"ls1/web\"",
                .own = true},
      .unique_names = true,
      .emptied = {"ha_chassis_group", "parent_name", "tag_request", "type"},
      .also_read = {"dynamic_addresses", "tag", "up"},
      .telling = {"addresses"},
      .sugar = port_keys_without_column(),
      .unmanaged_children = {{"health_checks", "health check"}}};
  return kKind;
}

}  // namespace kiln::catalog
