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
                     "Logical_Router_Policy.priority: the matching policy with the highest priority applies. "
                     "OVN may ignore a policy of priority 0.",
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
                      .choices = {"allow", "drop", "reroute", "jump"},
                      .example = "\"reroute\"",
                      .required = true},
            .column = "action",
            .newer_values = {{"jump", "25.03"}}},
           {.field = {.name = "nexthops",
                      .doc = "Logical_Router_Policy.nexthops, for the action `reroute`.",
                      .format = Format::ip,
                      .example = "[\"172.16.255.22\"]"},
            .otherwise = std::vector<std::string>(),
            .column = "nexthops"},
           {.field =
                {.name = "options",
                 .doc =
                     "Logical_Router_Policy.options, with OVN's key names. Keys set by other tools are kept.",
                 .example = R"({ pkt_mark = "7" })"},
            .otherwise = TextMap(),
            .column = "options"},
           {.field = {.name = "bfd-sessions",
                      .doc = "Logical_Router_Policy.bfd_sessions: a next hop is used only while its BFD "
                             "session is up. Needs OVN 24.03.",
                      .format = Format::network_name,
                      .reference = "bfd-sessions",
                      .example = R"(["upstream"])"},
            .otherwise = std::vector<std::string>(),
            .column = "bfd_sessions",
            .refers_to = bfd,
            .since = "24.03"},
           {.field = {.name = "chain",
                      .doc = "Logical_Router_Policy.chain: the policy applies only after a `jump` to this "
                             "chain. Needs OVN 25.03.",
                      .format = Format::northbound_name,
                      .example = R"("guests")"},
            .column = "chain",
            .since = "25.03",
            .opt_in = true},
           {.field = {.name = "jump-chain",
                      .doc = "Logical_Router_Policy.jump_chain, for the action `jump`. Needs OVN 25.03.",
                      .format = Format::northbound_name,
                      .example = R"("checks")"},
            .column = "jump_chain",
            .since = "25.03",
            .opt_in = true},
           {.field = {.name = "output-port",
                      .doc = "Logical_Router_Policy.output_port, as `<router>/<port>`, for the action "
                             "`reroute`. Needs OVN 26.03.",
                      .format = Format::northbound_name,
                      .reference = "routers.ports",
                      .example = R"("r1/outside")"},
            .column = "output_port",
            .refers_to = logical_router_port,
            .since = "26.03",
            .opt_in = true}},
      .moved =
          {.name = "moved",
           .doc = "Previous name in the configuration, as `<router>/<name>`. The row is kept, not recreated.",
           .format = Format::northbound_name,
           .example = "\"old/detour\"",
           .own = true},
      .name_column = "",
      .telling = {"match", "action"},
      .steers = Steers::always,
      .identity = {"priority", "match", "chain"}};
  return kKind;
}

}  // namespace kiln::catalog
