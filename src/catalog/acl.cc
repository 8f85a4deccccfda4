#include "catalog/catalog.h"

// ovn-nb(5), ACL, of a port group or a switch. The matching ACL with the highest priority applies.

namespace kiln::catalog {

const RowKind& acl() {
  static const RowKind kKind{
      .name = "acl",
      .called = "ACL",
      .one = "ACL",
      .what = "A rule that filters the packets of a port group (ovn-nb(5)).",
      .table = "ACL",
      .block = {.name = "acls",
                .doc = "ACL rows, by name. The name identifies the ACL in the configuration.",
                .format = Format::network_name,
                .example = "http"},
      .parent = port_group,
      .held_in = "acls",
      .on = "port group",
      .needs_parent = "the ACL belongs to this port group",
      .keeps_parent = true,
      .keys =
          {{.field = {.name = "action",
                      .doc = "ACL.action: `allow-related` also allows the replies; `reject` drops the "
                             "packet and notifies the sender; `pass` continues with the next tier.",
                      .choices = {"allow", "allow-related", "allow-stateless", "drop", "reject", "pass"},
                      .example = "\"allow-related\"",
                      .required = true},
            .column = "action",
            .newer_values = {{"pass", "23.06"}}},
           {.field = {.name = "direction",
                      .doc = "ACL.direction: `to-lport` filters packets sent to the ports, `from-lport` "
                             "packets sent by them.",
                      .choices = {"from-lport", "to-lport"},
                      .example = "\"to-lport\"",
                      .required = true},
            .column = "direction"},
           {.field = {.name = "match",
                      .doc = "ACL.match, in the syntax of ovn-sb(5), Logical_Flow. `@NAME` refers to a "
                             "port group, `$NAME` to an address set.",
                      .example = "\"outport == @web && tcp.dst == 80\"",
                      .required = true},
            .column = "match"},
           {.field = {.name = "priority",
                      .doc = "ACL.priority: the matching ACL with the highest priority applies.",
                      .minimum = 0,
                      .maximum = 32767,
                      .example = "1000",
                      .required = true},
            .otherwise = std::optional<int>(),
            .column = "priority"},
           {.field = {.name = "tier",
                      .doc = "ACL.tier: a higher tier is evaluated only if no ACL in a lower tier matches.",
                      .minimum = 0,
                      .maximum = 3,
                      .example = "1"},
            .otherwise = std::optional<int>(0),
            .column = "tier",
            .since = "23.06"},
           {.field = {.name = "log",
                      .doc =
                          "ACL.log: if true, ovn-controller logs each matching packet under its `log-name`.",
                      .example = "true"},
            .otherwise = false,
            .column = "log"},
           {.field = {.name = "severity",
                      .doc = "ACL.severity of the log messages. Defaults to info.",
                      .choices = {"alert", "warning", "notice", "info", "debug"},
                      .example = "\"notice\""},
            .column = "severity"},
           {.field = {.name = "log-name",
                      .doc = "ACL.name, which appears in the log messages. `auto` stands for `<port "
                             "group>/<ACL>` or `<switch>/<ACL>`.",
                      .example = R"("web-http")",
                      .may_be_empty = true,
                      .own = true},
            .otherwise = std::string("auto"),
            .column = "name"},
           {.field = {.name = "meter",
                      .doc = "ACL.meter: the name of the meter that limits the rate of the log messages.",
                      .format = Format::northbound_name,
                      .example = R"("logs")"},
            .column = "meter",
            .opt_in = true},
           {.field = {.name = "label",
                      .doc = "ACL.label: a number that is stored with each allowed connection.",
                      .minimum = 0,
                      .maximum = 4294967295,
                      .example = "42"},
            .otherwise = std::optional<std::int64_t>(0),
            .column = "label",
            .opt_in = true},
           {.field = {.name = "options",
                      .doc = "ACL.options, with OVN's key names. Keys set by other tools are kept.",
                      .example = R"({ apply-after-lb = "true" })",
                      .keys = {{.name = "apply-after-lb", .choices = {"true", "false"}},
                               {.name = "log-related", .choices = {"true", "false"}},
                               {.name = "persist-established", .choices = {"true", "false"}}}},
            .otherwise = TextMap(),
            .column = "options"}},
      .moved =
          {.name = "moved",
           .doc =
               "Previous name in the configuration, as `<port group>/<ACL>`. The row is kept, not recreated.",
           .format = Format::rule_key,
           .example = "\"web/http\"",
           .own = true},
      .name_column = "",
      .label_column = "name",
      .telling = {"action", "match"},
      .steers = Steers::always,
      .unmanaged_children = {{"sample_est", "sample"}, {"sample_new", "sample"}},
      .identity = {"direction", "priority", "match", "tier"}};
  return kKind;
}

const RowKind& switch_acl() {
  static const RowKind kKind = [] {
    RowKind kind = acl();
    kind.name = "switch-acl";
    kind.called = "switch ACL";
    kind.what = "A rule that filters the packets of a logical switch (ovn-nb(5)).";
    kind.parent = logical_switch;
    kind.on = "switch";
    kind.needs_parent = "the ACL belongs to this switch";
    kind.moved.doc =
        "Previous name in the configuration, as `<switch>/<ACL>`. The row is kept, not recreated.";
    kind.moved.format = Format::northbound_name;
    kind.moved.example = R"("ls0/http")";
    return kind;
  }();
  return kKind;
}

}  // namespace kiln::catalog
