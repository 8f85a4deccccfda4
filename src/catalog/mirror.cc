#include <cstdint>
#include <optional>

#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& mirror() {
  static const RowKind kKind{
      .name = "mirror",
      .called = "mirror",
      .one = "mirror",
      .what = "A destination for copies of a port's packets (ovn-nb(5)).",
      .table = "Mirror",
      .block = {.name = "mirrors",
                .doc = "Mirror rows, by name.",
                .format = Format::network_name,
                .example = "tap"},
      .keys = {{.field = {.name = "filter",
                          .doc =
                              "Mirror.filter: the direction of the packets to copy. `both` needs OVN 23.06.",
                          .choices = {"from-lport", "to-lport", "both"},
                          .example = R"("to-lport")",
                          .required = true},
                .column = "filter",
                .newer_values = {{"both", "23.06"}}},
               {.field = {.name = "type",
                          .doc = "Mirror.type. `local` needs OVN 23.06.",
                          .choices = {"gre", "erspan", "local"},
                          .example = R"("gre")",
                          .required = true},
                .column = "type",
                .newer_values = {{"local", "23.06"}}},
               {.field = {.name = "sink",
                          .doc = "Mirror.sink: the IP address of the tunnel endpoint. For the type `local`, "
                                 "the external_ids:mirror-id of an interface.",
                          .format = Format::northbound_name,
                          .example = R"("192.0.2.9")",
                          .required = true},
                .column = "sink"},
               {.field = {.name = "index",
                          .doc = "Mirror.index: the GRE key or ERSPAN index.",
                          .minimum = 0,
                          .maximum = 4294967295,
                          .example = "8"},
                .otherwise = std::optional<std::int64_t>(0),
                .column = "index"}},
      .unique_names = true,
      .telling = {"sink"},
      .unmanaged_children = {{"mirror_rules", "mirror rule"}}};
  return kKind;
}

}  // namespace kiln::catalog
