#include "catalog/catalog.h"

namespace kiln::catalog {

const RowKind& ha_chassis_group() {
  static const RowKind kKind{
      .name = "ha-chassis-group",
      .called = "HA chassis group",
      .one = "HA chassis group",
      .what = "A group of chassis. One of them at a time is the gateway of a router port (ovn-nb(5)).",
      .table = "HA_Chassis_Group",
      .block = {.name = "ha-chassis-groups",
                .doc = "HA_Chassis_Group rows, by name.",
                .format = Format::network_name,
                .example = "gateways"},
      .keys = {},
      .unique_names = true};
  return kKind;
}

}  // namespace kiln::catalog
