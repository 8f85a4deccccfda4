#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace kiln {

/// Reads "100 Mbit/s", "1.5Gbps", "500kbit" or "10 MB/s" as kilobits per second. Prefixes are powers of 1000.
/// Returns nothing for any other text, and for a rate below 1 kbit/s or above 4000 Gbit/s.
std::optional<std::uint32_t> read_bit_rate(std::string_view text);

}  // namespace kiln
