#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "base/bit_rate.h"
#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/row.h"

// `rate-limit` of a port: one QoS rule for each direction.

namespace kiln::config {

void expand_rate_limits(Expansion& to) {
  // A policer drops what exceeds its bucket. TCP reaches the rate only if the bucket holds a good part of a
  // second, and at least a few packets of the largest size.
  constexpr std::uint32_t kBurstsPerSecond = 4;
  constexpr std::uint32_t kLeastBurstKilobits = 128;
  for (const auto& [key, port] : to.rows(catalog::logical_switch_port())) {
    const auto is_limit = [](const auto& value) { return value.first->field.name.ends_with("rate-limit"); };
    if (std::ranges::none_of(port.values, is_limit)) continue;
    for (const bool is_ingress : {true, false}) {
      const std::string side = is_ingress ? "ingress" : "egress";
      const std::string limit = port.places.has(side + "-rate-limit") ? side + "-rate-limit" : "rate-limit";
      const std::optional<std::uint32_t> rate = read_bit_rate(port.text(limit));
      if (!rate) continue;
      to.at(port.places.at(limit), "rate limit of port " + key);
      to.add(catalog::qos(), fmt::format("{}.{}", key, side),
             {{"direction", is_ingress ? "to-lport" : "from-lport"},
              {"priority", std::optional(1000)},
              {"match", (is_ingress ? "outport == " : "inport == ") + match_string(port.row_name())},
              {"bandwidth",
               TextMap{{"rate", std::to_string(*rate)},
                       {"burst", std::to_string(std::max(*rate / kBurstsPerSecond, kLeastBurstKilobits))}}}});
    }
  }
}

}  // namespace kiln::config
