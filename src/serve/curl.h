#pragma once

#include <chrono>
#include <string>

#include "base/error.h"
#include "transport/process.h"

namespace kiln::serve {

/// A line of curl's configuration. Secrets go there, because other users can read a command line.
inline std::string curl_option(const char* name, const std::string& value) {
  std::string line = std::string(name) + " = \"";
  for (const char c : value)
    if (c == '\n' || c == '\r')
      line += c == '\n' ? "\\n" : "\\r";
    else
      line += c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
  return line + "\"\n";
}

/// Sends one HTTPS request for JSON, which lines of curl_option() describe. If curl succeeds, its output is
/// the body and then the three digits of the status.
inline Result<transport::Ended> run_curl(const std::string& options, int timeout_s) {
  return transport::run_process(
      {"curl", "--disable", "--silent", "--show-error", "--globoff", "--proto", "=https", "--max-time",
       std::to_string(timeout_s), "--write-out", "%{http_code}", "--config", "-"},
      curl_option("header", "Accept: application/json") + options, std::chrono::seconds(timeout_s + 5));
}

}  // namespace kiln::serve
