#include "catalog/catalog.h"

namespace kiln::catalog {

const RowKind& router_policy() {
  static const RowKind kKind{
      .name = "router-policy",
      .called = "router policy",
      .one = "policy",
      .what = "A routing policy, which overrides the routes for matching packets (ovn-nb(5)).",
      .table = "Logical_Router_Policy",
      .block = {.name = "policies",
                .doc = "Logical_Router_Policy rows, by name. The name is used only in the configuration.",
                .format = Format::network_name,
                .example = "detour"},
      .parent = logical_router,
      .held_in = "policies",
      .on = "router",
      .needs_parent = "it belongs to this router",
      .keeps_parent = true,
      .keys =
          {{.field =
                {.name = "priority",
                 .doc =
                     "Logical_Router_Policy.priority: the matching policy with the highest priority applies.",
                 .maximum = 32767,
                 .example = "100"},
            .otherwise = std::optional<int>(0),
            .column = "priority"},
           {.field = {.name = "match",
                      .doc = "Logical_Router_Policy.match (ovn-sb(5), Logical_Flow).",
                      .example = "\"ip4.dst == 192.0.2.0/24\"",
                      .required = true},
            .column = "match"},
           {.field = {.name = "action",
                      .doc = "Logical_Router_Policy.action.",
                      .choices = {"allow", "drop", "reroute"},
                      .example = "\"reroute\"",
                      .required = true},
            .column = "action"},
           {.field = {.name = "nexthops",
                      .doc = "Logical_Router_Policy.nexthops, for the action `reroute`.",
                      .format = Format::ip,
                      .example = "[\"172.16.255.22\"]"},
            .otherwise = std::vector<std::string>(),
            .column = "nexthops"}},
      .moved =
          {.name = "moved",
           .doc = "Previous name in the configuration, as `<router>/<name>`. The row is kept, not recreated.",
           .format = Format::northbound_name,
           .example = "\"old/detour\"",
           .own = true},
      .name_column = "",
      .telling = {"match", "action"},
      .steers = Steers::always};
  return kKind;
}

}  // namespace kiln::catalog
