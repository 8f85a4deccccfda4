#pragma once

#include <array>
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
  /// Most differ in the first octet, which is quicker told than memcmp(3) is called.
  std::strong_ordering operator<=>(const Uuid& other) const {
    for (std::size_t at = 0; at < bytes.size(); ++at)
      if (bytes[at] != other.bytes[at]) return bytes[at] <=> other.bytes[at];
    return std::strong_ordering::equal;
  }
};

}  // namespace kiln

template <>
struct std::hash<kiln::Uuid> {
  std::size_t operator()(const kiln::Uuid& uuid) const noexcept;
};
