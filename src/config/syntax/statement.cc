#include "config/syntax/statement.h"

#include <algorithm>

#include "base/text.h"

namespace kiln::config {
namespace {

std::size_t behind_spaces(std::string_view line, std::size_t at) {
  return std::min(line.find_first_not_of(" \t", at), line.size());
}

/// Behind `a."b c".d` and the spaces that follow; npos where no key is at `at`.
std::size_t behind_key(std::string_view line, std::size_t at) {
  for (;; ++at) {
    at = behind_spaces(line, at);
    const std::size_t start = at;
    const bool quoted = at < line.size() && (line[at] == '"' || line[at] == '\'');
    if (quoted) {
      at = line.find(line[at], at + 1);
      if (at == std::string_view::npos) return at;
      ++at;
    }
    while (!quoted && at < line.size() && is_bare(line[at])) ++at;
    if (at == start) return std::string_view::npos;
    at = behind_spaces(line, at);
    if (at == line.size() || line[at] != '.') return at;
  }
}

}  // namespace

std::size_t equals_of(std::string_view line) {
  const std::size_t at = behind_key(line, 0);
  return at < line.size() && line[at] == '=' ? at : std::string_view::npos;
}

bool begins_table(std::string_view line) {
  line = trim(line);
  const std::string_view closing = line.starts_with("[[") ? "]]" : "]";
  if (!line.starts_with('[')) return false;
  const std::size_t at = behind_key(line, closing.size());
  if (at > line.size() || !line.substr(at).starts_with(closing)) return false;
  const std::string_view rest = trim(line.substr(at + closing.size()));
  return rest.empty() || rest.starts_with('#');
}

bool begins_statement(std::string_view line) {
  return begins_table(line) || equals_of(line) != std::string_view::npos;
}

}  // namespace kiln::config
