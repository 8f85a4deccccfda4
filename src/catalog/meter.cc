#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& meter() {
  static const RowKind kKind{
      .name = "meter",
      .called = "meter",
      .one = "meter",
      .what = "A rate limit for ACL logs or control plane packets (ovn-nb(5)).",
      .table = "Meter",
      .block = {.name = "meters",
                .doc = "Meter rows, by name. A meter needs at least one band.",
                .format = Format::network_name,
                .example = "logs"},
      .keys = {{.field = {.name = "unit",
                          .doc = "Meter.unit of the rates of its bands: kilobits or packets per second.",
                          .choices = {"kbps", "pktps"},
                          .example = R"("pktps")",
                          .required = true},
                .column = "unit"},
               {.field = {.name = "fair",
                          .doc = "Meter.fair: if true, each ACL that uses the meter gets the full rate.",
                          .example = "true"},
                .otherwise = false,
                .column = "fair"}},
      .unique_names = true,
      .telling = {"unit"}};
  return kKind;
}

}  // namespace kiln::catalog
