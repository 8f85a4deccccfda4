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
      .keys =
          {{.field = {.name = "ip-prefix",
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
            .column = "options"},
           {.field = {.name = "route-table",
                      .doc = "Logical_Router_Static_Route.route_table: the route applies only to packets "
                             "from ports with this `options.route_table`.",
                      .format = Format::northbound_name,
                      .example = R"("blue")"},
            .column = "route_table",
            .opt_in = true,
            .never_absent = true},
           {.field =
                {.name = "bfd",
                 .doc =
                     "Logical_Router_Static_Route.bfd: the route is used only while this BFD session is up.",
                 .format = Format::network_name,
                 .reference = "bfd-sessions",
                 .example = R"("upstream")"},
            .column = "bfd",
            .refers_to = bfd},
           {.field = {.name = "selection-fields",
                      .doc = "Logical_Router_Static_Route.selection_fields: the packet fields that select "
                             "one of several equal routes. Needs OVN 25.03.",
                      .choices = {"eth_src", "eth_dst", "ip_proto", "ip_src", "ip_dst", "ipv6_src",
                                  "ipv6_dst", "tp_src", "tp_dst"},
                      .example = R"(["ip_src"])"},
            .otherwise = std::vector<std::string>(),
            .column = "selection_fields",
            .since = "25.03",
            .opt_in = true}},
      .moved =
          {.name = "moved",
           .doc = "Previous name in the configuration, as `<router>/<name>`. The row is kept, not recreated.",
           .format = Format::northbound_name,
           .example = "\"old/office\"",
           .own = true},
      .name_column = "",
      .telling = {"ip_prefix", "nexthop"},
      .steers = Steers::always,
      .identity = {"ip-prefix", "nexthop", "route-table"}};
  return kKind;
}

}  // namespace kiln::catalog
