#include "catalog/catalog.h"

namespace kiln::catalog {

const RowKind& ha_chassis() {
  static const RowKind kKind{
      .name = "ha-chassis",
      .called = "HA chassis",
      .one = "HA chassis",
      .what = "One of such a group (ovn-nb(5)).",
      .table = "HA_Chassis",
      .block = {.name = "members",
                .doc = "HA_Chassis, by a name that only the file has.",
                .format = Format::network_name,
                .example = "first"},
      .parent = ha_chassis_group,
      .held_in = "ha_chassis",
      .on = "group",
      .needs_parent = "it is of this group",
      .keeps_parent = true,
      .keys = {{.field = {.name = "chassis-name",
                          .doc = "HA_Chassis.chassis_name: of a node, its name.",
                          .format = Format::northbound_name,
                          .example = "\"n1\"",
                          .required = true},
                .column = "chassis_name"},
               {.field = {.name = "priority",
                          .doc = "HA_Chassis.priority: of those that answer the highest is the gateway.",
                          .maximum = 32767,
                          .example = "10"},
                .otherwise = std::optional<int>(0),
                .column = "priority"}},
      .moved = {.name = "moved",
                .doc = "What it was in the file before, as `<group>/<name>`: its row stays.",
                .format = Format::northbound_name,
                .example = "\"old/first\"",
                .own = true},
      .name_column = "",
      .telling = {"chassis_name"},
      .steers = Steers::always};
  return kKind;
}

}  // namespace kiln::catalog
