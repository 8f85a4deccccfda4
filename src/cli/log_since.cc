#include "cli/log_since.h"

#include <algorithm>
#include <chrono>

#include "base/date_time.h"
#include "base/time_span.h"

namespace kiln::cli {

std::optional<std::int64_t> log_since(std::string_view text, TimePoint now) {
  const std::int64_t now_ms =
      std::chrono::duration_cast<std::chrono::milliseconds>(now.time_since_epoch()).count();
  if (const auto span = read_time_span(text)) return std::max<std::int64_t>(1, now_ms - span->count());
  const auto time = read_date_time(text);
  if (!time) return std::nullopt;
  return std::max<std::int64_t>(1, time->instant.time_since_epoch().count());
}

}  // namespace kiln::cli
