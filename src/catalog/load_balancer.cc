#include "catalog/catalog.h"
#include "catalog/shorthand_keys.h"

namespace kiln::catalog {

const RowKind& load_balancer() {
  static const RowKind kKind{
      .name = "load-balancer",
      .called = "load balancer",
      .one = "load balancer",
      .what = "A load balancer: virtual addresses and their backends (ovn-nb(5)).",
      .table = "Load_Balancer",
      .block = {.name = "load-balancers",
                .doc = "Load_Balancer rows, by name.",
                .format = Format::network_name,
                .example = "web"},
      .keys =
          {{.field = {.name = "name",
                      .doc = "Load_Balancer.name. Defaults to the name of this table. Load balancers with "
                             "different `vips` or `protocol` may share one.",
                      .format = Format::northbound_name,
                      .example = "\"Service_default/web_TCP_cluster\"",
                      .own = true},
            .column = "name"},
           {.field =
                {.name = "vips",
                 .doc =
                     "Load_Balancer.vips: maps each virtual address to a comma-separated list of backends. "
                     "Give a port for both the virtual address and its backends, or for neither. A backend "
                     "can also be a group (`@web:443`), a port (`web/web1:443`) or the ports of a switch "
                     "(`web/*:443`).",
                 .example = "{ \"203.0.113.80:80\" = \"172.16.255.11:80,172.16.255.22:80\" }",
                 .may_be_empty = true},
            .otherwise = TextMap(),
            .column = "vips",
            .whole = true},
           {.field = {.name = "protocol",
                      .doc = "Load_Balancer.protocol. Defaults to tcp. With a list, each further protocol "
                             "gets a row of its own, such as `NAME+udp`.",
                      .choices = {"tcp", "udp", "sctp"},
                      .example = "\"tcp\"",
                      .or_list = true},
            .column = "protocol"},
           {.field = {.name = "selection-fields",
                      .doc =
                          "Load_Balancer.selection_fields: the packet fields that select the backend. By "
                          "default, it is selected per connection. `ipv6_src` and `ipv6_dst` need OVN 25.03.",
                      .choices = {"eth_src", "eth_dst", "ip_src", "ip_dst", "ipv6_src", "ipv6_dst", "tp_src",
                                  "tp_dst"},
                      .example = "[\"ip_src\"]"},
            .otherwise = std::vector<std::string>(),
            .column = "selection_fields"},
           {.field = {.name = "options",
                      .doc = "Load_Balancer.options, with OVN's key names. Keys set by other tools are kept.",
                      .example = "{ reject = \"true\" }"},
            .otherwise = TextMap(),
            .column = "options"},
           {.field = {.name = "ip-port-mappings",
                      .doc = "Load_Balancer.ip_port_mappings: maps the address of each monitored backend to "
                             "`PORT:SOURCE`. PORT is the name of its port in OVN, and SOURCE is an unused "
                             "address in its subnet. Write IPv6 addresses in brackets.",
                      .example = R"({ "172.16.255.11" = "ls1-vm1:172.16.255.254" })"},
            .otherwise = TextMap(),
            .column = "ip_port_mappings",
            .whole = true,
            .opt_in = true}},
      .steers = Steers::when_changed,
      .sugar = load_balancer_shorthands(),
      .unmanaged_children = {{"health_check", "health check"}},
      .identity = {"vips", "protocol"}};
  return kKind;
}

}  // namespace kiln::catalog
