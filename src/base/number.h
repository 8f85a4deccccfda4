#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace kiln {

/// All of the text as a number; nothing if it is none, has more than that, or does not fit.
template <typename Number>
std::optional<Number> number_in(std::string_view text, int base = 10) {
  Number number{};
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, number, base);
  return error == std::errc() && rest == end ? std::optional(number) : std::nullopt;
}

}  // namespace kiln
