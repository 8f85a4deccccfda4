#include "base/time_span.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <ctime>

#include "base/date_time.h"

namespace kiln {
namespace {

struct Unit {
  char name;
  std::int64_t ms;
};
constexpr Unit kUnits[] = {{'d', 86'400'000}, {'h', 3'600'000}, {'m', 60'000}, {'s', 1000}};

}  // namespace

std::optional<Duration> read_time_span(std::string_view text) {
  constexpr std::int64_t kMost = 1'000'000;
  // Spans are added to a TimePoint, which overflows in the year 2262.
  constexpr Duration kCentury = std::chrono::days{36'500};
  std::int64_t count = 0;
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, count);
  if (error != std::errc() || rest + 1 != end || count < 0 || count > kMost) return std::nullopt;
  for (const Unit& unit : kUnits)
    if (*rest == unit.name) return std::min(Duration{count * unit.ms}, kCentury);
  return std::nullopt;
}

std::string time_span_text(Duration duration) {
  const Unit* unit = kUnits;
  while (unit->name != 's' && duration.count() < 2 * unit->ms) ++unit;
  return std::to_string((duration.count() + unit->ms - 1) / unit->ms) + unit->name;
}

std::optional<TimePoint> read_utc(const std::string& text) {
  std::tm fields{};
  if (!::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%SZ", &fields) || fields.tm_year < 70 || fields.tm_year > 300)
    return std::nullopt;
  const TimePoint time = std::chrono::system_clock::from_time_t(::timegm(&fields));
  return format_utc(time) == text ? std::optional(time) : std::nullopt;
}

std::optional<bool> is_within_hours(const std::string& hours, TimePoint time) {
  if (hours.size() < 11 || hours[5] != '-') return std::nullopt;
  if (hours.size() > 11) {
    const auto offset = read_utc_offset(std::string_view(hours).substr(hours[11] == ' ' ? 12 : 11));
    if (!offset) return std::nullopt;
    time += *offset;
  }
  const std::string from = hours.substr(0, 5);
  const std::string to = hours.substr(6, 5);
  for (const std::string& end : {from, to})
    if (!read_utc("2000-01-01T" + end + ":00Z")) return std::nullopt;
  const std::string now = format_utc(time).substr(11, 5);
  return from < to ? from <= now && now < to : from <= now || now < to;
}

}  // namespace kiln
