#include "catalog/catalog.h"

// ovn-nb(5), ACL, of a port group. Of those that match a packet the one of the highest priority counts.

namespace kiln::catalog {

const RowKind& acl() {
  static const RowKind kKind{
      .name = "acl",
      .called = "ACL",
      .one = "ACL",
      .what = "A rule of a port group: which packets come through (ovn-nb(5)).",
      .table = "ACL",
      .block = {.name = "acls",
                .doc = "ACL, by a name that only the file has.",
                .format = Format::network_name,
                .example = "http"},
      .parent = port_group,
      .held_in = "acls",
      .on = "port group",
      .needs_parent = "it is an ACL of this port group",
      .keeps_parent = true,
      .keys =
          {{.field = {.name = "action",
                      .doc = "ACL.action: `allow-related` lets the answers through too, `reject` tells the "
                             "sender.",
                      .choices = {"allow", "allow-related", "allow-stateless", "drop", "reject"},
                      .example = "\"allow-related\"",
                      .required = true},
            .column = "action"},
           {.field = {.name = "direction",
                      .doc = "ACL.direction: `to-lport` are packets that come to the ports, `from-lport` "
                             "those that they send.",
                      .choices = {"from-lport", "to-lport"},
                      .example = "\"to-lport\"",
                      .required = true},
            .column = "direction"},
           {.field = {.name = "match",
                      .doc = "ACL.match, in the language of ovn-sb(5), Logical_Flow: `@NAME` are the ports "
                             "of a group, `$NAME` the addresses of a set.",
                      .example = "\"outport == @web && tcp.dst == 80\"",
                      .required = true},
            .column = "match"},
           {.field = {.name = "priority",
                      .doc = "ACL.priority: the highest that matches counts.",
                      .minimum = 0,
                      .maximum = 32767,
                      .example = "1000",
                      .required = true},
            .otherwise = std::optional<int>(),
            .column = "priority"},
           {.field = {.name = "tier",
                      .doc = "ACL.tier: those of a higher one are asked where none of a lower one matches.",
                      .minimum = 0,
                      .maximum = 3,
                      .example = "1"},
            .otherwise = std::optional<int>(0),
            .column = "tier",
            .since = "23.06"},
           {.field = {.name = "log",
                      .doc =
                          "ACL.log: ovn-controller logs each packet that matches, with `<port group>/<ACL>`.",
                      .example = "true"},
            .otherwise = false,
            .column = "log"},
           {.field = {.name = "severity",
                      .doc = "ACL.severity of what is logged; without it, info.",
                      .choices = {"alert", "warning", "notice", "info", "debug"},
                      .example = "\"notice\""},
            .column = "severity"}},
      .moved = {.name = "moved",
                .doc = "What it was in the file before, as `<port group>/<ACL>`: its row stays.",
                .format = Format::rule_key,
                .example = "\"web/http\"",
                .own = true},
      .name_column = "",
      .label_column = "name",
      .telling = {"action", "match"},
      .steers = Steers::always,
      .unmanaged_children = {{"sample_est", "sample"}, {"sample_new", "sample"}}};
  return kKind;
}

}  // namespace kiln::catalog
