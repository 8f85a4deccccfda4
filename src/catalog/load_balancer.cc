#include "catalog/catalog.h"

namespace kiln::catalog {

const RowKind& load_balancer() {
  static const RowKind kKind{
      .name = "load-balancer",
      .called = "load balancer",
      .one = "load balancer",
      .what = "Virtual addresses, and the backends of each (ovn-nb(5)).",
      .table = "Load_Balancer",
      .block = {.name = "load-balancers",
                .doc = "Load_Balancer, by name.",
                .format = Format::network_name,
                .example = "web"},
      .keys =
          {{.field = {.name = "vips",
                      .doc = "Load_Balancer.vips: backends with commas between them, by virtual address; all "
                             "with a port, or none.",
                      .example = "{ \"203.0.113.80:80\" = \"172.16.255.11:80,172.16.255.22:80\" }"},
            .otherwise = TextMap(),
            .column = "vips",
            .whole = true},
           {.field = {.name = "protocol",
                      .doc = "Load_Balancer.protocol; without it, tcp.",
                      .choices = {"tcp", "udp", "sctp"},
                      .example = "\"tcp\""},
            .column = "protocol"},
           {.field = {.name = "selection-fields",
                      .doc = "Load_Balancer.selection_fields: what decides on the backend; without it, the "
                             "connection.",
                      .choices = {"eth_src", "eth_dst", "ip_src", "ip_dst", "tp_src", "tp_dst"},
                      .example = "[\"ip_src\"]"},
            .otherwise = std::vector<std::string>(),
            .column = "selection_fields"},
           {.field =
                {.name = "options",
                 .doc =
                     "Load_Balancer.options, with OVN's names of the keys; what others have set there stays.",
                 .example = "{ reject = \"true\" }"},
            .otherwise = TextMap(),
            .column = "options"}},
      .steers = Steers::when_changed,
      .unmanaged_children = {{"health_check", "health check"}}};
  return kKind;
}

}  // namespace kiln::catalog
