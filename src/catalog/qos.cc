#include <optional>

#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& qos() {
  static const RowKind kKind{
      .name = "qos",
      .called = "QoS rule",
      .one = "QoS rule",
      .what = "A rule that limits or marks the traffic of a logical switch (ovn-nb(5)).",
      .table = "QoS",
      .block = {.name = "qos",
                .doc = "QoS rows, by name. The name is used only in the configuration.",
                .format = Format::network_name,
                .example = "limit"},
      .parent = logical_switch,
      .held_in = "qos_rules",
      .on = "switch",
      .needs_parent = "it belongs to this switch",
      .keeps_parent = true,
      .keys =
          {{.field = {.name = "direction",
                      .doc = "QoS.direction: `to-lport` for packets sent to the ports, `from-lport` for "
                             "packets sent by them.",
                      .choices = {"from-lport", "to-lport"},
                      .example = R"("from-lport")",
                      .required = true},
            .column = "direction"},
           {.field = {.name = "priority",
                      .doc = "QoS.priority: the matching rule with the highest priority applies.",
                      .minimum = 0,
                      .maximum = 32767,
                      .example = "100",
                      .required = true},
            .otherwise = std::optional<int>(),
            .column = "priority"},
           {.field = {.name = "match",
                      .doc = "QoS.match, in the syntax of ovn-sb(5), Logical_Flow.",
                      .example = R"("ip4.src == 172.16.255.11")",
                      .required = true},
            .column = "match"},
           {.field = {.name = "bandwidth",
                      .doc = "QoS.bandwidth: `rate` in kbit/s and `burst` in kilobits. Packets above the "
                             "limit are dropped.",
                      .example = "{ rate = 10000, burst = 1000 }",
                      .keys = {{.name = "burst", .minimum = 1, .maximum = 4294967295},
                               {.name = "rate", .minimum = 1, .maximum = 4294967295}},
                      .of_numbers = true},
            .otherwise = TextMap(),
            .column = "bandwidth",
            .whole = true},
           {.field = {.name = "action",
                      .doc =
                          "QoS.action: the `dscp` value or the packet `mark` to set. `mark` needs OVN 24.03.",
                      .example = "{ dscp = 46 }",
                      .keys = {{.name = "dscp", .maximum = 63}, {.name = "mark", .maximum = 4294967295}},
                      .of_numbers = true},
            .otherwise = TextMap(),
            .column = "action",
            .whole = true,
            .newer_values = {{"mark", "24.03"}}}},
      .moved =
          {.name = "moved",
           .doc = "Previous name in the configuration, as `<switch>/<name>`. The row is kept, not recreated.",
           .format = Format::northbound_name,
           .example = R"("old/limit")",
           .own = true},
      .name_column = "",
      .telling = {"match"},
      .steers = Steers::always,
      .identity = {"direction", "priority", "match"}};
  return kKind;
}

}  // namespace kiln::catalog
