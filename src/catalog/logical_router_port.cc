#include "catalog/catalog.h"

namespace kiln::catalog {

const RowKind& logical_router_port() {
  static const RowKind kKind{
      .name = "logical-router-port",
      .called = "logical router port",
      .one = "router port",
      .what = "A port of a logical router (ovn-nb(5)).",
      .table = "Logical_Router_Port",
      .block = {.name = "ports",
                .doc = "Logical_Router_Port rows, by name.",
                .format = Format::network_name,
                .example = "inside"},
      .parent = logical_router,
      .held_in = "ports",
      .on = "router",
      .needs_parent = "it belongs to this router",
      .keeps_parent = true,
      .keys =
          {{.field = {.name = "name",
                      .doc = "Logical_Router_Port.name. Defaults to `<router>-<port>`.",
                      .format = Format::northbound_name,
                      .example = "\"r1-inside\"",
                      .own = true},
            .column = "name"},
           {.field = {.name = "mac",
                      .doc = "Logical_Router_Port.mac. By default, it is derived from the names of the "
                             "deployment and the port.",
                      .format = Format::mac,
                      .example = "\"02:ac:10:ff:00:01\""},
            .column = "mac"},
           {.field = {.name = "networks",
                      .doc = "Logical_Router_Port.networks: the addresses of the port.",
                      .format = Format::interface,
                      .example = "[\"172.16.255.1/24\"]"},
            .otherwise = std::vector<std::string>(),
            .column = "networks"},
           {.field = {.name = "enabled", .doc = "Logical_Router_Port.enabled.", .example = "false"},
            .otherwise = true,
            .column = "enabled"},
           {.field = {.name = "peer",
                      .doc = "Logical_Router_Port.peer: the name of the port on another router that this "
                             "port connects to.",
                      .format = Format::northbound_name,
                      .example = "\"r2-inside\""},
            .column = "peer"},
           {.field = {.name = "ha-chassis-group",
                      .doc = "Logical_Router_Port.ha_chassis_group: the chassis that do the port's NAT and "
                             "load balancing.",
                      .format = Format::network_name,
                      .reference = "ha-chassis-groups",
                      .example = "\"gateways\""},
            .column = "ha_chassis_group",
            .refers_to = ha_chassis_group,
            .strong = true},
           {.field = {.name = "ipv6-ra-configs",
                      .doc = "Logical_Router_Port.ipv6_ra_configs, with OVN's key names.",
                      .example = "{ address_mode = \"slaac\" }",
                      .keys = {{.name = "address_mode"}}},
            .otherwise = TextMap(),
            .column = "ipv6_ra_configs"},
           {.field =
                {.name = "options",
                 .doc =
                     "Logical_Router_Port.options, with OVN's key names. Keys set by other tools are kept.",
                 .example = "{ gateway_mtu = \"1400\" }"},
            .otherwise = TextMap(),
            .column = "options"},
           {.field = {.name = "dhcp-relay",
                      .doc = "Logical_Router_Port.dhcp_relay. The switch also needs `dhcp_relay_port` in its "
                             "`other-config`. Needs OVN 24.09.",
                      .format = Format::network_name,
                      .reference = "dhcp-relays",
                      .example = R"("central")"},
            .column = "dhcp_relay",
            .refers_to = dhcp_relay,
            .since = "24.09",
            .strong = true}},
      .moved =
          {.name = "moved",
           .doc = "Previous name in the configuration, as `<router>/<name>`. The row is kept, not recreated.",
           .format = Format::northbound_name,
           .example = "\"old/inside\"",
           .own = true},
      .unique_names = true,
      .telling = {"networks"},
      .sugar = {{.field = {.name = "switch",
                           .doc = "Switch to connect this port to, through a switch port of type `router`. "
                                  "Workloads on that switch use this port as their gateway.",
                           .format = Format::network_name,
                           .reference = "switches",
                           .example = "\"ls1\""},
                 .column = ""}},
      .unmanaged_children = {{"gateway_chassis", "gateway chassis binding"}}};
  return kKind;
}

}  // namespace kiln::catalog
