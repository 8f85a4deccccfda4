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
                .doc = "Logical_Router_Port, by name.",
                .format = Format::network_name,
                .example = "inside"},
      .parent = logical_router,
      .held_in = "ports",
      .on = "router",
      .needs_parent = "it is of this router",
      .keeps_parent = true,
      .keys =
          {{.field = {.name = "name",
                      .doc = "Logical_Router_Port.name; without it, `<router>-<port>`.",
                      .format = Format::northbound_name,
                      .example = "\"r1-inside\"",
                      .own = true},
            .column = "name"},
           {.field = {.name = "mac",
                      .doc = "Logical_Router_Port.mac; without it, one that follows from the names of "
                             "cluster and port.",
                      .format = Format::mac,
                      .example = "\"02:ac:10:ff:00:01\""},
            .column = "mac"},
           {.field = {.name = "networks",
                      .doc = "Logical_Router_Port.networks: its addresses.",
                      .format = Format::interface,
                      .example = "[\"172.16.255.1/24\"]"},
            .otherwise = std::vector<std::string>(),
            .column = "networks"},
           {.field = {.name = "enabled", .doc = "Logical_Router_Port.enabled.", .example = "false"},
            .otherwise = true,
            .column = "enabled"},
           {.field =
                {.name = "peer",
                 .doc =
                     "Logical_Router_Port.peer: the name of the port of another router that it is wired to.",
                 .format = Format::northbound_name,
                 .example = "\"r2-inside\""},
            .column = "peer"},
           {.field = {.name = "ha-chassis-group",
                      .doc =
                          "Logical_Router_Port.ha_chassis_group: where its NAT and load balancing is done.",
                      .format = Format::network_name,
                      .reference = "ha-chassis-groups",
                      .example = "\"gateways\""},
            .column = "ha_chassis_group",
            .refers_to = ha_chassis_group},
           {.field = {.name = "ipv6-ra-configs",
                      .doc = "Logical_Router_Port.ipv6_ra_configs, with OVN's names of the keys.",
                      .example = "{ address_mode = \"slaac\" }"},
            .otherwise = TextMap(),
            .column = "ipv6_ra_configs"},
           {.field = {.name = "options",
                      .doc = "Logical_Router_Port.options, with OVN's names of the keys; what others have "
                             "set there stays.",
                      .example = "{ gateway_mtu = \"1400\" }"},
            .otherwise = TextMap(),
            .column = "options"}},
      .moved = {.name = "moved",
                .doc = "What it was in the file before, as `<router>/<name>`: its row stays.",
                .format = Format::northbound_name,
                .example = "\"old/inside\"",
                .own = true},
      .unique_names = true,
      .telling = {"networks"},
      .sugar = {{.field = {.name = "switch",
                           .doc = "Switch that it is wired to, by a port of type router; workloads there get "
                                  "it as their gateway.",
                           .format = Format::network_name,
                           .reference = "switches",
                           .example = "\"ls1\""},
                 .column = ""}},
      .unmanaged_children = {{"gateway_chassis", "gateway chassis binding"}}};
  return kKind;
}

}  // namespace kiln::catalog
