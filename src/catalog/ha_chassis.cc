#include "catalog/catalog.h"

namespace kiln::catalog {

const RowKind& ha_chassis() {
  static const RowKind kKind{
      .name = "ha-chassis",
      .called = "HA chassis",
      .one = "HA chassis",
      .what = "A member of an HA chassis group (ovn-nb(5)).",
      .table = "HA_Chassis",
      .block = {.name = "members",
                .doc = "HA_Chassis rows, by name. The name is used only in the configuration.",
                .format = Format::network_name,
                .example = "first"},
      .parent = ha_chassis_group,
      .held_in = "ha_chassis",
      .on = "group",
      .needs_parent = "the HA chassis belongs to this group",
      .keeps_parent = true,
      .keys =
          {{.field = {.name = "chassis-name",
                      .doc = "HA_Chassis.chassis_name. The chassis name of a node is the node's name.",
                      .format = Format::northbound_name,
                      .example = "\"n1\"",
                      .required = true},
            .column = "chassis_name"},
           {.field =
                {.name = "priority",
                 .doc =
                     "HA_Chassis.priority: the available chassis with the highest priority is the gateway.",
                 .maximum = 32767,
                 .example = "10"},
            .otherwise = std::optional<int>(0),
            .column = "priority"}},
      .moved =
          {.name = "moved",
           .doc = "Previous name in the configuration, as `<group>/<name>`. The row is kept, not recreated.",
           .format = Format::northbound_name,
           .example = "\"old/first\"",
           .own = true},
      .name_column = "",
      .telling = {"chassis_name"},
      .steers = Steers::always,
      .identity = {"chassis-name"}};
  return kKind;
}

}  // namespace kiln::catalog
