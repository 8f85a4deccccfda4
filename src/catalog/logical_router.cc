#include "catalog/catalog.h"
#include "catalog/shorthand_keys.h"

namespace kiln::catalog {

const RowKind& logical_router() {
  static const RowKind kKind{
      .name = "logical-router",
      .called = "logical router",
      .one = "router",
      .what = "A logical router (ovn-nb(5)).",
      .table = "Logical_Router",
      .block = {.name = "routers",
                .doc = "Logical_Router rows, by name.",
                .format = Format::network_name,
                .example = "r1"},
      .keys = {{.field = {.name = "enabled",
                          .doc = "Logical_Router.enabled: if false, the router drops all packets.",
                          .example = "false"},
                .otherwise = true,
                .column = "enabled"},
               {.field = {.name = "load-balancers",
                          .doc = "Logical_Router.load_balancer. Unmanaged load balancers stay attached.",
                          .format = Format::network_name,
                          .reference = "load-balancers",
                          .example = "[\"web\"]"},
                .otherwise = std::vector<std::string>(),
                .column = "load_balancer",
                .refers_to = load_balancer},
               {.field =
                    {.name = "options",
                     .doc = "Logical_Router.options, with OVN's key names. Keys set by other tools are kept.",
                     .example = "{ always_learn_from_arp_request = \"false\" }"},
                .otherwise = TextMap(),
                .column = "options"},
               {.field = {.name = "load-balancer-groups",
                          .doc = "Logical_Router.load_balancer_group. Unmanaged groups stay attached.",
                          .format = Format::network_name,
                          .reference = "load-balancer-groups",
                          .example = R"(["shared"])"},
                .otherwise = std::vector<std::string>(),
                .column = "load_balancer_group",
                .refers_to = load_balancer_group,
                .strong = true},
               {.field = {.name = "copp",
                          .doc = "Logical_Router.copp: the control plane policy.",
                          .format = Format::network_name,
                          .reference = "copp",
                          .example = R"("strict")"},
                .column = "copp",
                .refers_to = copp}},
      .sugar = router_shorthands(),
      .has_uplinks = true};
  return kKind;
}

}  // namespace kiln::catalog
