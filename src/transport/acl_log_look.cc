#include "transport/acl_log_look.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include "base/error.h"
#include "base/quote.h"
#include "base/seams.h"
#include "transport/parse.h"
#include "transport/process.h"
#include "transport/shell.h"

namespace kiln::transport {

std::string acl_log_words(const LogLook& look, const std::string& unit, const std::string& file) {
  // A later time does not fit a TimePoint, and no log has it.
  constexpr std::int64_t kLatestSecond = 9'000'000'000;
  const std::int64_t seconds = std::clamp<std::int64_t>(look.since_ms / 1000, 0, kLatestSecond);
  std::string time = format_utc(TimePoint(std::chrono::seconds(seconds)));
  time.replace(time.size() - 1, 1, fmt::format(".{:03}", std::max<std::int64_t>(look.since_ms, 0) % 1000));
  return quote_words({unit, file, std::to_string(seconds), time, std::to_string(look.most)});
}

Fact read_local_acl_log(const LogLook& look, const std::string& file) {
  const std::string script = std::string(shell::environment) + shell::look_acl_log + "\nlook_at_acl_log" +
                             acl_log_words(look, "", file);
  const Result<Ended> ended = run_process({"/bin/sh", "-c", script}, "", kAclLogTimeout);
  if (!ended) return Unknown{ended.error().text()};
  return read_text(ended->exit_code == 0 ? ended->output : ended->errors, ended->exit_code);
}

}  // namespace kiln::transport
