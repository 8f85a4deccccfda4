#include "catalog/catalog.h"

namespace kiln::catalog {

const RowKind& nat() {
  static const RowKind kKind{
      .name = "nat",
      .called = "NAT rule",
      .one = "NAT rule",
      .what = "A NAT rule of a logical router (ovn-nb(5)).",
      .table = "NAT",
      .block = {.name = "nat",
                .doc = "NAT rows, by name. The name is used only in the configuration.",
                .format = Format::network_name,
                .example = "vm1"},
      .parent = logical_router,
      .held_in = "nat",
      .on = "router",
      .needs_parent = "it belongs to this router",
      .keeps_parent = true,
      .keys = {{.field = {.name = "type",
                          .doc = "NAT.type.",
                          .choices = {"snat", "dnat", "dnat_and_snat"},
                          .example = "\"dnat_and_snat\"",
                          .required = true},
                .column = "type"},
               {.field = {.name = "external-ip",
                          .doc = "NAT.external_ip.",
                          .format = Format::ip,
                          .example = "\"203.0.113.11\"",
                          .required = true},
                .column = "external_ip"},
               {.field = {.name = "logical-ip",
                          .doc = "NAT.logical_ip. For `snat`, it may also be a network.",
                          .format = Format::ip_or_network,
                          .example = "\"172.16.255.11\"",
                          .required = true},
                .column = "logical_ip"},
               {.field = {.name = "logical-port",
                          .doc = "NAT.logical_port: if `external-mac` is also set, the chassis of this "
                                 "switch port does the translation.",
                          .format = Format::northbound_name,
                          .example = "\"ls1-vm1\""},
                .column = "logical_port"},
               {.field = {.name = "external-mac",
                          .doc = "NAT.external_mac.",
                          .format = Format::mac,
                          .example = "\"02:cb:00:71:00:0b\""},
                .column = "external_mac"},
               {.field = {.name = "options",
                          .doc = "NAT.options, with OVN's key names. Keys set by other tools are kept.",
                          .example = "{ stateless = \"true\" }"},
                .otherwise = TextMap(),
                .column = "options"}},
      .moved =
          {.name = "moved",
           .doc = "Previous name in the configuration, as `<router>/<name>`. The row is kept, not recreated.",
           .format = Format::northbound_name,
           .example = "\"old/vm1\"",
           .own = true},
      .name_column = "",
      .telling = {"external_ip", "logical_ip"},
      .steers = Steers::always};
  return kKind;
}

}  // namespace kiln::catalog
