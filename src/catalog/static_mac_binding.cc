#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& static_mac_binding() {
  static const RowKind kKind{
      .name = "static-mac-binding",
      .called = "static MAC binding",
      .one = "static MAC binding",
      .what = "A permanent neighbour entry of a router port (ovn-nb(5)).",
      .table = "Static_MAC_Binding",
      .block = {.name = "static-mac-bindings",
                .doc = "Static_MAC_Binding rows, by name. The name is used only in the configuration.",
                .format = Format::network_name,
                .example = "upstream"},
      .keys = {{.field = {.name = "logical-port",
                          .doc = "Static_MAC_Binding.logical_port: the name in OVN of a router port.",
                          .format = Format::northbound_name,
                          .example = R"("r1-outside")",
                          .required = true},
                .column = "logical_port"},
               {.field = {.name = "ip",
                          .doc = "Static_MAC_Binding.ip: the address of the neighbour.",
                          .format = Format::ip,
                          .example = R"("203.0.113.1")",
                          .required = true},
                .column = "ip"},
               {.field = {.name = "mac",
                          .doc = "Static_MAC_Binding.mac.",
                          .format = Format::mac,
                          .example = R"("02:cb:00:71:00:01")",
                          .required = true},
                .column = "mac"},
               {.field = {.name = "override-dynamic-mac",
                          .doc = "Static_MAC_Binding.override_dynamic_mac: if true, this binding takes "
                                 "precedence over a learnt one.",
                          .example = "true"},
                .otherwise = false,
                .column = "override_dynamic_mac"}},
      .name_column = "",
      .telling = {"ip", "mac"},
      .steers = Steers::always,
      .identity = {"logical-port", "ip"},
      .unique_identity = true,
      .has_external_ids = false};
  return kKind;
}

}  // namespace kiln::catalog
