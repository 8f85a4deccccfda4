#include "catalog/catalog.h"

namespace kiln::catalog {

const RowKind& router_policy() {
  static const RowKind kKind{
      .name = "router-policy",
      .called = "router policy",
      .one = "policy",
      .what = "What a logical router does with packets that match, whatever their route (ovn-nb(5)).",
      .table = "Logical_Router_Policy",
      .block = {.name = "policies",
                .doc = "Logical_Router_Policy, by a name that only the file has.",
                .format = Format::network_name,
                .example = "detour"},
      .parent = logical_router,
      .held_in = "policies",
      .on = "router",
      .needs_parent = "it is of this router",
      .keeps_parent = true,
      .keys = {{.field = {.name = "priority",
                          .doc = "Logical_Router_Policy.priority: the highest that matches counts.",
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
                          .doc = "Logical_Router_Policy.nexthops, of reroute.",
                          .format = Format::ip,
                          .example = "[\"172.16.255.22\"]"},
                .otherwise = std::vector<std::string>(),
                .column = "nexthops"}},
      .moved = {.name = "moved",
                .doc = "What it was in the file before, as `<router>/<name>`: its row stays.",
                .format = Format::northbound_name,
                .example = "\"old/detour\"",
                .own = true},
      .name_column = "",
      .telling = {"match", "action"},
      .steers = Steers::always};
  return kKind;
}

}  // namespace kiln::catalog
