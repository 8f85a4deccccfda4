#include "sandbox/logs.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <ios>
#include <string>
#include <variant>
#include <vector>

#include "base/number.h"
#include "model/logging.h"
#include "transport/log_lines.h"

namespace kiln::sandbox {
namespace {

constexpr const char* kOnlyLogs = "this transport only reads the logs of a sandbox";

}  // namespace

Facts SandboxLogs::look(const HostName& host, const std::vector<Look>& looks, Duration /*timeout*/) {
  Facts facts;
  for (const Look& look : looks) {
    const auto* const log = std::get_if<LogLook>(&look);
    facts.set({host, look}, log == nullptr ? Fact(Unknown{kOnlyLogs}) : read(*log));
  }
  return facts;
}

Result<transport::Outcome> SandboxLogs::act(const HostName& /*host*/, const Action& /*action*/,
                                            Duration /*timeout*/) {
  return fail(ErrorCode::denied, kOnlyLogs);
}

Result<transport::DatabaseCopy> SandboxLogs::copy_database(const HostName& /*host*/, Database /*database*/,
                                                           const std::string& /*path*/,
                                                           Duration /*timeout*/) {
  return fail(ErrorCode::denied, kOnlyLogs);
}

Fact SandboxLogs::read(const LogLook& look) const {
  constexpr std::int64_t kTailBytes = 1'048'576;  // as on a node
  const std::filesystem::path path =
      directory_ / std::filesystem::path(find_daemon(look.daemon)->file).filename();
  std::ifstream file(path, std::ios::ate);
  const std::int64_t size = file.tellg();
  if (size < 0) return Unknown{"cannot read " + path.string()};
  // The cursor is the offset after the last whole line that was read.
  const std::int64_t offset = std::min(
      size, number_in<std::int64_t>(look.file_cursor).value_or(std::max<std::int64_t>(0, size - kTailBytes)));
  std::string text(static_cast<std::size_t>(size - offset), '\0');
  if (!file.seekg(offset).read(text.data(), size - offset)) return Unknown{"cannot read " + path.string()};
  text.resize(text.rfind('\n') + 1);  // npos + 1 is 0
  LogSeen seen;
  seen.entries = transport::parse_log_lines(text);
  std::erase_if(seen.entries, [&](const LogEntry& entry) { return entry.time_us < look.since_ms * 1000; });
  seen.file_cursor = std::to_string(offset + std::ssize(text));
  return seen;
}

}  // namespace kiln::sandbox
