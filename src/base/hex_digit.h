#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace kiln {

/// The value of a hexadecimal digit, or -1. It uses a table, because branches would be mispredicted for half
/// of the digits.
inline int hex_digit(char c) {
  static constexpr std::array<std::int16_t, 256> kValues = [] {
    std::array<std::int16_t, 256> values{};
    values.fill(-1);
    for (const std::string_view digits : {"0123456789abcdef", "0123456789ABCDEF"})
      for (std::size_t digit = 0; digit < digits.size(); ++digit)
        values.at(static_cast<unsigned char>(digits.at(digit))) = static_cast<std::int16_t>(digit);
    return values;
  }();
  return kValues.at(static_cast<unsigned char>(c));
}

}  // namespace kiln
