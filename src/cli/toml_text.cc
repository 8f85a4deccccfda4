#include "cli/toml_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "base/toml_string.h"

namespace kiln::cli {

std::string quoted(const std::string& text) {
  return toml_string(text);
}

std::string as_key(const std::string& name) {
  const bool bare = !name.empty() && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
  });
  return bare ? name : quoted(name);
}

std::string list_of(const std::vector<std::string>& texts) {
  std::vector<std::string> elements;
  for (const std::string& text : texts) elements.push_back(quoted(text));
  return '[' + join(elements, ", ") + ']';
}

std::string table_of(const std::map<std::string, std::string>& texts) {
  std::vector<std::string> entries;
  for (const auto& [key, text] : texts) entries.push_back(as_key(key) + " = " + quoted(text));
  return "{ " + join(entries, ", ") + " }";
}

std::string entry(const char* key, const std::string& value, const char* hint) {
  if (!value.empty()) return fmt::format("{} = {}\n", key, quoted(value));
  return *hint == '\0' ? "" : fmt::format("# {} = {}\n", key, hint);
}

std::string entry(const char* key, int value, int otherwise) {
  return value == otherwise ? "" : fmt::format("{} = {}\n", key, value);
}

std::string entry(const char* key, bool value, bool otherwise) {
  return value == otherwise ? "" : fmt::format("{} = {}\n", key, value);
}

}  // namespace kiln::cli
