#pragma once

#include <string>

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

}  // namespace kiln::serve
