#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/ip.h"

namespace kiln::network {

/// Reads big-endian fields. A field beyond the end reads as 0 and makes the frame invalid.
class FieldReader {
 public:
  explicit FieldReader(std::string_view bytes) : rest_(bytes) {}

  std::string_view take(std::size_t size) {
    whole_ = whole_ && size <= rest_.size();
    const std::string_view field = rest_.substr(0, size);
    rest_.remove_prefix(field.size());
    return field;
  }
  std::uint32_t number(std::size_t size) { return static_cast<std::uint32_t>(from_bytes(take(size))); }
  int port() { return static_cast<int>(number(2)); }
  Mac mac() { return static_cast<Mac>(from_bytes(take(6))); }
  Ip ip(bool v6) { return {v6, from_bytes(take(v6 ? 16 : 4))}; }
  std::uint16_t id() { return static_cast<std::uint16_t>(number(2)); }
  std::string_view rest() const { return rest_; }
  bool whole() const { return whole_; }

 private:
  std::string_view rest_;
  bool whole_ = true;
};

}  // namespace kiln::network
