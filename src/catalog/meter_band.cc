#include <cstdint>
#include <optional>
#include <string>

#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& meter_band() {
  static const RowKind kKind{
      .name = "meter-band",
      .called = "meter band",
      .one = "meter band",
      .what = "A rate above which a meter drops packets (ovn-nb(5)).",
      .table = "Meter_Band",
      .block = {.name = "bands",
                .doc = "Meter_Band rows, by name. The name is used only in the configuration.",
                .format = Format::network_name,
                .example = "limit"},
      .parent = meter,
      .held_in = "bands",
      .on = "meter",
      .needs_parent = "it belongs to this meter",
      .keeps_parent = true,
      .keys =
          {{.field = {.name = "action",
                      .doc = "Meter_Band.action for packets above the rate.",
                      .choices = {"drop"},
                      .example = R"("drop")"},
            .otherwise = std::string("drop"),
            .column = "action"},
           {.field = {.name = "rate",
                      .doc = "Meter_Band.rate, in the meter's `unit`.",
                      .minimum = 1,
                      .maximum = 4294967295,
                      .example = "100",
                      .required = true},
            .otherwise = std::optional<std::int64_t>(),
            .column = "rate"},
           {.field =
                {.name = "burst-size",
                 .doc = "Meter_Band.burst_size, in kilobits or packets. With 0, the switch chooses the size.",
                 .minimum = 0,
                 .maximum = 4294967295,
                 .example = "20"},
            .otherwise = std::optional<std::int64_t>(0),
            .column = "burst_size"}},
      .moved =
          {.name = "moved",
           .doc = "Previous name in the configuration, as `<meter>/<name>`. The row is kept, not recreated.",
           .format = Format::northbound_name,
           .example = R"("test/limit")",
           .own = true},
      .name_column = "",
      .telling = {"rate"},
      .identity = {"rate"},
      .required_by_parent = true};
  return kKind;
}

}  // namespace kiln::catalog
