#include "catalog/catalog.h"

namespace kiln::catalog {

const RowKind& logical_router() {
  static const RowKind kKind{
      .name = "logical-router",
      .called = "logical router",
      .one = "router",
      .what = "A logical router (ovn-nb(5)).",
      .table = "Logical_Router",
      .block = {.name = "routers",
                .doc = "Logical_Router, by name.",
                .format = Format::network_name,
                .example = "r1"},
      .keys = {{.field = {.name = "enabled",
                          .doc = "Logical_Router.enabled: false drops all its packets.",
                          .example = "false"},
                .otherwise = true,
                .column = "enabled"},
               {.field = {.name = "load-balancers",
                          .doc = "Logical_Router.load_balancer; those of others stay.",
                          .format = Format::network_name,
                          .reference = "load-balancers",
                          .example = "[\"web\"]"},
                .otherwise = std::vector<std::string>(),
                .column = "load_balancer",
                .refers_to = load_balancer},
               {.field = {.name = "options",
                          .doc = "Logical_Router.options, with OVN's names of the keys; what others have set "
                                 "there stays.",
                          .example = "{ always_learn_from_arp_request = \"false\" }"},
                .otherwise = TextMap(),
                .column = "options"}},
      .has_uplinks = true};
  return kKind;
}

}  // namespace kiln::catalog
