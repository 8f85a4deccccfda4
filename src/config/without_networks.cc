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

/// Replaces each line of the tables of logical networks.
std::string replace_network_lines(std::string_view text, std::string_view replacement) {
  const std::set<std::string_view> dropped = network_tables();
  std::string kept;
  for (bool keeps = true; !text.empty();) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    text.remove_prefix(line.size());
    const std::string_view content = trim(line);
    if (content.starts_with('[')) {
      const std::string_view key =
          content.substr(std::min(content.find_first_not_of("[ \t"), content.size()));
      keeps = !dropped.contains(key.substr(0, key.find_first_of(".] \t")));
    }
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
  return replace_network_lines(text, "");
}

std::string blank_networks(std::string_view text) {
  return replace_network_lines(text, "\n");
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
