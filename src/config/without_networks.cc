#include "config/without_networks.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"

namespace kiln::config {
namespace {

std::set<std::string_view> network_tables() {
  std::set<std::string_view> names{"security-groups", "workloads", "checks"};
  for (const RowKind* kind : catalog::row_kinds())
    if (kind->parent == nullptr) names.insert(kind->block.name);
  return names;
}

/// True if the line shows that a header is damaged or missing. Nodes and signers must not vanish with the
/// table before them.
bool is_of_lost_table(std::string_view line) {
  return line.starts_with("allowed-signers") || line.starts_with("gpg-keyring") ||
         (line.size() > 1 && line.front() >= 'a' && line.front() <= 'z' && line.ends_with(']') &&
          !line.contains('='));
}

/// Whether a header or a dotted key leads into one of the tables.
bool names_one_of(std::string_view line, const std::set<std::string_view>& tables) {
  line.remove_prefix(std::min(line.find_first_not_of("[ \t"), line.size()));
  const std::size_t first = line.find_first_of(".] \t");
  return tables.contains(line.substr(0, first)) ||
         tables.contains(line.substr(0, line.find_first_of(".] \t", first + 1)));
}

/// Replaces each line of these tables.
std::string replace_lines(std::string_view text, const std::set<std::string_view>& tables,
                          std::string_view replacement) {
  std::string kept;
  for (bool keeps = true, has_header = false; !text.empty();) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    text.remove_prefix(line.size());
    const std::string_view content = trim(line);
    has_header = has_header || content.starts_with('[');
    if (content.starts_with('[') || (!has_header && content.contains('=') && !content.starts_with('=')))
      keeps = !names_one_of(content, tables);
    // A merge conflict belongs to the table that it starts with.
    if (content.starts_with("<<<<<<<") && names_one_of(text, tables) && text.starts_with('[')) keeps = false;
    kept += keeps || is_of_lost_table(content) ? line : replacement;
  }
  return kept;
}

void drop_keys(Value& table, const std::set<std::string_view>& keys) {
  std::erase_if(table.entries, [&](const Entry& entry) { return keys.contains(entry.key); });
}

}  // namespace

std::optional<std::string> without_networks(std::string_view text) {
  if (text.contains(R"(""")") || text.contains("'''")) return std::nullopt;
  return replace_lines(text, network_tables(), "");
}

std::string blank_networks(std::string_view text) {
  std::set<std::string_view> tables = network_tables();
  tables.insert({"global", "defaults.port"});
  return replace_lines(text, tables, "\n");
}

void drop_networks(Value& root) {
  drop_keys(root, network_tables());
  drop_keys(root, {"global"});
  for (Entry& entry : root.entries) {
    if (entry.key == "defaults") drop_keys(entry.value, {"port"});
    if (entry.key == "provider") drop_keys(entry.value, {"shared-networks", "external-networks"});
  }
}

}  // namespace kiln::config
