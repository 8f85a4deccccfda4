#pragma once

#include <endian.h>

#include <array>
#include <bit>
#include <compare>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace kiln {

/// An RFC 4122 UUID, as OVSDB names rows with (RFC 7047, 3.1 `<uuid>`).
struct Uuid {
  std::array<std::uint8_t, 16> bytes{};

  /// 8-4-4-4-12 lower-case hexadecimal digits.
  std::string text() const;
  /// Nothing unless `text` has exactly that form (either case).
  static std::optional<Uuid> parse(std::string_view text);

  bool operator==(const Uuid&) const = default;
  /// The order of the octets. Comparing eight at a time makes searches in large tables much faster.
  std::strong_ordering operator<=>(const Uuid& other) const {
    const auto own = std::bit_cast<std::array<std::uint64_t, 2>>(bytes);
    const auto theirs = std::bit_cast<std::array<std::uint64_t, 2>>(other.bytes);
    return own[0] != theirs[0] ? be64toh(own[0]) <=> be64toh(theirs[0])
                               : be64toh(own[1]) <=> be64toh(theirs[1]);
  }
};

}  // namespace kiln

template <>
struct std::hash<kiln::Uuid> {
  std::size_t operator()(const kiln::Uuid& uuid) const noexcept;
};
