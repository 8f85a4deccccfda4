#include "config/writing/toml_values.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "base/toml_string.h"
#include "base/visible_text.h"
#include "config/syntax/statement.h"

namespace kiln::config {

std::string toml_key(const std::string& name) {
  return !name.empty() && std::ranges::all_of(name, is_bare) ? name : toml_string(name);
}

std::string toml_entry(const std::string& key, std::string_view value) {
  return toml_key(key).append(" = ").append(value);
}

std::string toml_strings(std::vector<std::string> texts) {
  for (std::string& text : texts) text = toml_string(text);
  return '[' + join(texts, ", ") + ']';
}

std::string toml_inline_table(const std::vector<std::string>& entries) {
  return "{ " + join(entries, ", ") + " }";
}

std::string toml_comment(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += "# " + visible_text(line) + '\n';
  return text;
}

}  // namespace kiln::config
