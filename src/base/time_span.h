#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/seams.h"

/// Times as people write them: a number and its unit, "90s", "10m", "2h", "3d".

namespace kiln {

/// Nothing if the text is no such time.
std::optional<Duration> read_time_span(std::string_view text);

/// Rounded up to the largest unit of which there are two: "7m" of six and a half minutes, "45s".
std::string time_span_text(Duration duration);

/// "2026-11-21T03:52:26Z", and nothing else.
std::optional<TimePoint> read_utc(const std::string& text);

/// Whether the time of day, in UTC, is within "22:00-04:30"; nothing if that is no such text.
std::optional<bool> is_within_hours(const std::string& hours, TimePoint time);

}  // namespace kiln
