#include "config/without_networks.h"

#include <algorithm>
#include <cstddef>
#include <set>

#include "catalog/catalog.h"

namespace kiln::config {

std::optional<std::string> without_networks(std::string_view text) {
  if (text.contains(R"(""")") || text.contains("'''")) return std::nullopt;
  std::set<std::string_view> dropped{"security-groups", "workloads", "checks"};
  for (const RowKind* kind : catalog::row_kinds())
    if (kind->parent == nullptr) dropped.insert(kind->block.name);
  std::string kept;
  for (bool keeps = true; !text.empty();) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    text.remove_prefix(line.size());
    const std::size_t start = line.find_first_not_of(" \t");
    if (start != std::string_view::npos && line[start] == '[') {
      const std::string_view key = line.substr(std::min(line.find_first_not_of("[ \t"), line.size()));
      keeps = !dropped.contains(key.substr(0, key.find_first_of(".] \t")));
    }
    if (keeps) kept += line;
  }
  return kept;
}

}  // namespace kiln::config
