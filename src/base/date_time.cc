#include "base/date_time.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/number.h"

namespace kiln {
namespace {

constexpr std::string_view kDecimalDigits = "0123456789";

/// Removes the first character if it is one of `choices`.
bool take_one_of(std::string_view& text, std::string_view choices) {
  if (text.empty() || !choices.contains(text.front())) return false;
  text.remove_prefix(1);
  return true;
}

/// Removes a number of exactly `digits` digits that is at most `most`.
std::optional<unsigned> take_digits(std::string_view& text, std::size_t digits, unsigned most) {
  const auto number = text.size() < digits ? std::nullopt : number_in<unsigned>(text.substr(0, digits));
  if (!number || *number > most) return std::nullopt;
  text.remove_prefix(digits);
  return number;
}

std::optional<std::chrono::sys_days> take_date(std::string_view& text) {
  const auto year = take_digits(text, 4, 9999);
  if (!year || !take_one_of(text, "-")) return std::nullopt;
  const auto month = take_digits(text, 2, 12);
  if (!month || !take_one_of(text, "-")) return std::nullopt;
  const auto day = take_digits(text, 2, 31);
  if (!day) return std::nullopt;
  const std::chrono::year_month_day date{std::chrono::year{static_cast<int>(*year)},
                                         std::chrono::month{*month}, std::chrono::day{*day}};
  if (!date.ok()) return std::nullopt;
  return std::chrono::sys_days{date};
}

std::optional<std::chrono::milliseconds> take_time_of_day(std::string_view& text) {
  const auto hour = take_digits(text, 2, 23);
  if (!hour || !take_one_of(text, ":")) return std::nullopt;
  const auto minute = take_digits(text, 2, 59);
  if (!minute) return std::nullopt;
  std::chrono::milliseconds time = std::chrono::hours{*hour} + std::chrono::minutes{*minute};
  if (!take_one_of(text, ":")) return time;
  const auto second = take_digits(text, 2, 60);  // 60 is a leap second
  if (!second) return std::nullopt;
  time += std::chrono::seconds{*second};
  if (!take_one_of(text, ".,")) return time;
  std::string fraction(text.substr(0, text.find_first_not_of(kDecimalDigits)));
  if (fraction.empty()) return std::nullopt;
  text.remove_prefix(fraction.size());
  fraction.resize(3, '0');
  return time + std::chrono::milliseconds{number_in<int>(fraction).value_or(0)};
}

}  // namespace

std::optional<DateTime> read_date_time(std::string_view text) {
  const auto date = take_date(text);
  if (!date) return std::nullopt;
  if (text.empty() || text == "Z") return DateTime{.instant = *date, .has_offset = !text.empty()};
  const bool has_space = text.starts_with(' ');
  const auto time = take_one_of(text, "Tt ") ? take_time_of_day(text) : std::nullopt;
  if (!time) return std::nullopt;
  if (text.empty() && !has_space) return DateTime{.instant = *date + *time, .has_offset = false};
  take_one_of(text, " ");  // as in the output of `git log --date=iso`
  const auto offset = read_utc_offset(text);
  if (!offset) return std::nullopt;
  return DateTime{.instant = *date + *time - *offset, .has_offset = true};
}

std::optional<std::chrono::minutes> read_utc_offset(std::string_view text) {
  if (text == "Z" || text == "z") return std::chrono::minutes{0};
  const int sign = text.starts_with('-') ? -1 : 1;
  const auto hours = take_one_of(text, "+-") ? take_digits(text, 2, 23) : std::nullopt;
  if (!hours) return std::nullopt;
  if (text.empty()) return sign * std::chrono::hours{*hours};
  take_one_of(text, ":");
  const auto minutes = take_digits(text, 2, 59);
  if (!minutes || !text.empty()) return std::nullopt;
  return sign * (std::chrono::hours{*hours} + std::chrono::minutes{*minutes});
}

std::string utc_text(Instant instant) {
  constexpr Instant kFirst = std::chrono::sys_days{std::chrono::year{0} / 1 / 1};
  constexpr Instant kLast = std::chrono::sys_days{std::chrono::year{10000} / 1 / 1} - std::chrono::seconds{1};
  instant = std::clamp(instant, kFirst, kLast);
  const auto midnight = std::chrono::floor<std::chrono::days>(instant);
  const std::chrono::year_month_day date{midnight};
  const std::chrono::hh_mm_ss time{instant - midnight};
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                     time.hours().count(), time.minutes().count(), time.seconds().count());
}

}  // namespace kiln
