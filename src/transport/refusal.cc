#include "transport/refusal.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "base/text.h"

namespace kiln::transport {
namespace {

constexpr std::size_t kLongest = 2000;

bool has_any(std::string_view line, const auto& phrases) {
  return std::ranges::any_of(phrases, [&](std::string_view phrase) { return line.contains(phrase); });
}

bool begins_with_any(std::string_view line, const auto& phrases) {
  return std::ranges::any_of(phrases, [&](std::string_view phrase) { return line.starts_with(phrase); });
}

/// Of sudo(8) and sudo-rs; whatever else sudo says is a warning.
bool sudo_refuses(std::string_view line) {
  constexpr std::array<std::string_view, 8> kRefusals = {
      "a password is required",          "a terminal is required",    "authentication is required",
      "is not in the sudoers file",      "is not allowed to execute", "may not run sudo",
      "you must have a tty to run sudo", "I'm afraid I can't do that"};
  return has_any(line, kRefusals);
}

/// What stands around a cause: sudo's warning, and ssh's advice where a host key has changed.
bool tells_no_cause(std::string_view line) {
  constexpr std::array<std::string_view, 13> kAround = {"sudo: unable to resolve host",
                                                        "Could not chdir to home directory",
                                                        "@",
                                                        "** ",
                                                        "IT IS POSSIBLE THAT SOMEONE",
                                                        "Someone could be eavesdropping",
                                                        "It is also possible that a host key",
                                                        "The fingerprint for the",
                                                        "SHA256:",
                                                        "Please contact your system administrator",
                                                        "Add correct host key in",
                                                        "remove with:",
                                                        "ssh-keygen -f"};
  return line.empty() || begins_with_any(line, kAround);
}

/// That the connection is gone, which is the cause only where nothing else is told.
bool tells_the_end(std::string_view line) {
  constexpr std::array<std::string_view, 5> kLastWords = {
      "kex_exchange_identification: ", "Connection closed by ", "Connection reset by ", "Connection to ",
      "client_loop: "};
  return begins_with_any(line, kLastWords);
}

}  // namespace

Error refusal(const std::string& said, const std::string& user) {
  std::vector<std::string> causes;
  std::vector<std::string> ends;
  for (const std::string& text : split(said, '\n')) {
    const std::string line(trim(text));
    if (line.contains("must have a tty"))
      return {ErrorCode::denied, line + " (kiln needs `Defaults !requiretty` in sudoers)"};
    if (sudo_refuses(line))
      return {ErrorCode::denied, line + " (kiln needs NOPASSWD for " + user + ", at least for `/bin/sh -s`)"};
    if (tells_no_cause(line)) continue;
    std::vector<std::string>& lines = tells_the_end(line) ? ends : causes;
    if (lines.empty() || lines.back() != line) lines.push_back(line);
  }
  const std::string why = join(causes.empty() ? ends : causes, "; ").substr(0, kLongest);
  constexpr std::array<std::string_view, 2> kDenials = {"Permission denied", "Host key verification failed"};
  return {has_any(why, kDenials) ? ErrorCode::denied : ErrorCode::unreachable,
          why.empty() ? "the connection was lost" : why};
}

}  // namespace kiln::transport
