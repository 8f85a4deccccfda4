#include "base/bit_rate.h"

#include <charconv>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <system_error>

#include "base/lower_case.h"
#include "base/text.h"

namespace kiln {

std::optional<std::uint32_t> read_bit_rate(std::string_view text) {
  constexpr double kHighest = 4e9;
  constexpr std::string_view kPrefixes = "kKmMgGtT";
  double number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number, std::chars_format::fixed);
  const std::string_view unit = trim({end, text.end()});
  const std::size_t prefix = unit.empty() ? std::string_view::npos : kPrefixes.find(unit.front());
  if (error != std::errc() || prefix == std::string_view::npos) return std::nullopt;
  const std::string_view base = unit.substr(1);
  const bool is_bytes = base == "B/s";
  // `MBps` could mean bytes, so only the word `bit` may have any case.
  const std::string word = lower_case(base);
  if (!is_bytes && word != "bit/s" && word != "bit" && base != "bps" && base != "b/s") return std::nullopt;
  const std::size_t power = prefix / 2;
  const double rate = number * std::pow(1000.0, static_cast<double>(power)) * (is_bytes ? 8 : 1);
  if (!std::isfinite(rate) || rate < 1 || rate > kHighest) return std::nullopt;
  return static_cast<std::uint32_t>(std::llround(rate));
}

}  // namespace kiln
