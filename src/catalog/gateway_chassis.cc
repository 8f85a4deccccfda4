#include <optional>

#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& gateway_chassis() {
  static const RowKind kKind{
      .name = "gateway-chassis",
      .called = "gateway chassis",
      .one = "gateway chassis",
      .what = "A chassis that can be the gateway of one router port (ovn-nb(5)).",
      .table = "Gateway_Chassis",
      .block = {.name = "gateway-chassis",
                .doc =
                    "Gateway_Chassis rows, by name. OVN ignores them if the port has an `ha-chassis-group`.",
                .format = Format::network_name,
                .example = "first"},
      .parent = logical_router_port,
      .held_in = "gateway_chassis",
      .on = "router port",
      .needs_parent = "it belongs to this router port",
      .keeps_parent = true,
      .keys = {{.field = {.name = "name",
                          .doc = "Gateway_Chassis.name. Defaults to `<router>-<port>-<name>`.",
                          .format = Format::northbound_name,
                          .example = R"("r1-outside-n1")",
                          .own = true},
                .column = "name"},
               {.field = {.name = "chassis-name",
                          .doc =
                              "Gateway_Chassis.chassis_name. The chassis name of a node is the node's name.",
                          .format = Format::northbound_name,
                          .example = R"("n1")",
                          .required = true},
                .column = "chassis_name"},
               {.field = {.name = "priority",
                          .doc = "Gateway_Chassis.priority: the available chassis with the highest priority "
                                 "is the gateway.",
                          .maximum = 32767,
                          .example = "10"},
                .otherwise = std::optional<int>(0),
                .column = "priority"}},
      .moved = {.name = "moved",
                .doc = "Previous name in the configuration, as `<router>/<port>/<name>`. The row is kept, "
                       "not recreated.",
                .format = Format::northbound_name,
                .example = R"("old/outside/first")",
                .own = true},
      .unique_names = true,
      .telling = {"chassis_name"},
      .steers = Steers::always};
  return kKind;
}

}  // namespace kiln::catalog
