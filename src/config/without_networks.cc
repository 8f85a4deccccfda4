#include "config/without_networks.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/file.h"
#include "config/decoding/table_reader.h"

namespace kiln::config {
namespace {

std::set<std::string_view> network_tables() {
  std::set<std::string_view> names{"security-groups", "workloads", "checks"};
  for (const RowKind* kind : catalog::row_kinds())
    if (kind->parent == nullptr) names.insert(kind->block.name);
  return names;
}

const std::vector<std::string>& top_level_keys() {
  static const std::vector<std::string> kNames = [] {
    std::vector<std::string> names;
    for (const Field& field : TableReader::fields_of<Desired>()) names.emplace_back(field.name);
    return names;
  }();
  return kNames;
}

/// The top-level key that has this name or, if it is misspelt, the nearest name. Empty if there is none.
std::string intended_key(std::string_view name) {
  if (std::ranges::count(top_level_keys(), name) > 0) return std::string(name);
  const std::vector<std::string> near = near_names(name, top_level_keys());
  return near.empty() ? "" : near.front();
}

/// Removes the first part of a header or a dotted key from the line, and returns it without its quotes.
std::string_view take_key(std::string_view& line) {
  line.remove_prefix(std::min(line.find_first_not_of("[. \t\"'"), line.size()));
  const std::string_view key = line.substr(0, line.find_first_of(".]= \t\"'"));
  line.remove_prefix(key.size());
  return key;
}

/// Whether a header or a dotted key leads into one of the tables.
bool names_one_of(std::string_view line, const std::set<std::string_view>& tables) {
  const std::string first = intended_key(take_key(line));
  return tables.contains(first) || tables.contains(first + '.' + std::string(take_key(line)));
}

/// Also true for a header that has lost a bracket, and false for a line of a nested list.
bool is_header(std::string_view line) {
  if (!line.starts_with('[')) {
    line = trim(line.substr(0, line.find('#')));
    return line.ends_with(']') && !line.contains('=') &&
           !intended_key(line.substr(0, line.find_first_of(".]"))).empty();
  }
  const std::string_view name = trim(line.substr(std::min(line.find_first_not_of('['), line.size())));
  if (name.empty()) return false;
  const bool may_be_value = std::string_view("0123456789{\"'").contains(name.front());
  return !may_be_value || !intended_key(take_key(line)).empty();
}

/// If the header of [git] is missing, its signers must not vanish with the table before them.
bool names_signers(std::string_view line) {
  return line.starts_with("allowed-signers") || line.starts_with("gpg-keyring");
}

/// Follows the markers of merge conflicts. Each side continues the table before the conflict.
class ConflictTracker {
 public:
  /// If the line is a marker, sets whether the lines after it are kept, and returns true.
  bool read_marker(std::string_view line, bool& keeps) {
    if (line.starts_with("<<<<<<<")) {
      is_open_ = true;
      keeps_before_ = keeps;
      any_side_keeps_ = false;
      return true;
    }
    const bool ends = line.starts_with(">>>>>>>");
    if (!is_open_ || !(ends || line.starts_with("=======") || line.starts_with("|||||||"))) return false;
    any_side_keeps_ = any_side_keeps_ || keeps;
    keeps = ends ? any_side_keeps_ : keeps_before_;
    is_open_ = !ends;
    return true;
  }
  bool is_open() const { return is_open_; }

 private:
  bool is_open_ = false;
  bool keeps_before_ = true;
  bool any_side_keeps_ = false;
};

/// Replaces each line of these tables, and the markers of conflicts that concern no other table.
std::string replace_lines(std::string_view text, const std::set<std::string_view>& tables,
                          std::string_view replacement) {
  std::string kept;
  ConflictTracker conflict;
  for (bool keeps = true, has_header = false; !text.empty();) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    text.remove_prefix(line.size());
    const std::string_view content = trim(line);
    if (conflict.read_marker(content, keeps)) {
      kept += replacement;
      continue;
    }
    const bool is_statement = !content.empty() && !content.starts_with('#');
    const bool starts_table = is_header(content);
    has_header = has_header || starts_table;
    if (starts_table || (!has_header && is_statement && content.contains('=') && !content.starts_with('=')))
      keeps = !names_one_of(content, tables);
    if (keeps && is_statement && conflict.is_open()) kept += "<<<<<<< ";  // stays an error
    kept += keeps || names_signers(content) ? line : replacement;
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
  tables.insert({"global", "defaults.port", "defaults.switch"});
  return replace_lines(text, tables, "\n");
}

void drop_networks(Value& root) {
  drop_keys(root, network_tables());
  drop_keys(root, {"global"});
  for (Entry& entry : root.entries) {
    if (entry.key == "defaults") drop_keys(entry.value, {"port", "switch"});
    if (entry.key == "provider") drop_keys(entry.value, {"shared-networks", "external-networks"});
  }
}

}  // namespace kiln::config
