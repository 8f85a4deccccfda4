#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

/// Dates and times as users write them: RFC 3339, and the shorter forms that `date` and people use.

namespace kiln {

/// A point in time. Unlike TimePoint, it covers all years from 0000 to 9999.
using Instant = std::chrono::sys_time<std::chrono::milliseconds>;

/// A date and time that was read.
struct DateTime {
  Instant instant;          ///< read as UTC if there is no offset
  bool has_offset = false;  ///< the text ends in `Z` or an offset
};

/// Reads "2026-11-21T18:00:00.250+01:00". The fraction, the seconds, the whole time and the offset may be
/// left out, and letters may be lower case. A space may replace `T` only if there is an offset, because
/// other tools read that form as local time. Returns nothing if the text is not a valid date and time.
std::optional<DateTime> read_date_time(std::string_view text);

/// Reads "Z", "+01:00", "+0100" or "+01" and returns the difference from UTC, or nothing.
std::optional<std::chrono::minutes> read_utc_offset(std::string_view text);

/// Returns "2026-11-21T17:00:00Z", rounded down to a second and limited to the years 0000 to 9999. These
/// texts sort in the order of their times.
std::string utc_text(Instant instant);

}  // namespace kiln
