#include "catalog/catalog.h"

namespace kiln::catalog {

const RowKind& static_route() {
  static const RowKind kKind{
      .name = "static-route",
      .called = "static route",
      .one = "route",
      .what = "A route of a logical router (ovn-nb(5)).",
      .table = "Logical_Router_Static_Route",
      .block = {.name = "routes",
                .doc =
                    "Logical_Router_Static_Route rows, by name. The name is used only in the configuration.",
                .format = Format::network_name,
                .example = "office"},
      .parent = logical_router,
      .held_in = "static_routes",
      .on = "router",
      .needs_parent = "it belongs to this router",
      .keeps_parent = true,
      .keys = {{.field = {.name = "ip-prefix",
                          .doc = "Logical_Router_Static_Route.ip_prefix.",
                          .format = Format::ip_or_network,
                          .example = "\"198.51.100.0/24\"",
                          .required = true},
                .column = "ip_prefix"},
               {.field = {.name = "nexthop",
                          .doc = "Logical_Router_Static_Route.nexthop.",
                          .format = Format::next_hop,
                          .example = "\"172.16.255.22\"",
                          .required = true},
                .column = "nexthop"},
               {.field = {.name = "policy",
                          .doc = "Logical_Router_Static_Route.policy: whether the destination or the source "
                                 "address is matched. Defaults to dst-ip.",
                          .choices = {"dst-ip", "src-ip"},
                          .example = "\"dst-ip\""},
                .column = "policy"},
               {.field = {.name = "output-port",
                          .doc = "Logical_Router_Static_Route.output_port. Defaults to the port whose "
                                 "network contains the next hop.",
                          .format = Format::northbound_name,
                          .example = "\"r1-inside\""},
                .column = "output_port"},
               {.field = {.name = "options",
                          .doc = "Logical_Router_Static_Route.options, with OVN's key names. Keys set by "
                                 "other tools are kept.",
                          .example = "{ ecmp_symmetric_reply = \"true\" }"},
                .otherwise = TextMap(),
                .column = "options"}},
      .moved =
          {.name = "moved",
           .doc = "Previous name in the configuration, as `<router>/<name>`. The row is kept, not recreated.",
           .format = Format::northbound_name,
           .example = "\"old/office\"",
           .own = true},
      .name_column = "",
      .telling = {"ip_prefix", "nexthop"},
      .steers = Steers::always};
  return kKind;
}

}  // namespace kiln::catalog
