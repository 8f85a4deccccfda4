#include "config/without_networks.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/file.h"

namespace kiln::config {
namespace {

std::set<std::string_view> network_tables() {
  std::set<std::string_view> names{"security-groups", "workloads", "checks"};
  for (const RowKind* kind : catalog::row_kinds())
    if (kind->parent == nullptr) names.insert(kind->block.name);
  return names;
}

/// The visitor of model/describe.h that lists the top-level keys.
struct KeyLister {
  std::vector<std::string> names;

  void operator()(const Field& field, const auto& /*member*/) { names.emplace_back(field.name); }
  void table(const Field& field, const auto& spec) { (*this)(field, spec); }
  void map(const Field& field, const auto& specs, const auto& /*fresh*/) { (*this)(field, specs); }
  void array(const Field& field, const auto& specs) { (*this)(field, specs); }
};

const std::vector<std::string>& top_level_keys() {
  static const std::vector<std::string> kNames = [] {
    Desired desired;
    KeyLister lister;
    describe(lister, desired);
    return lister.names;
  }();
  return kNames;
}

bool is_top_level_key(std::string_view name) {
  return std::ranges::count(top_level_keys(), name) > 0;
}

/// Removes the first part of a header or a dotted key from the line, and returns it without its quotes.
std::string_view take_key(std::string_view& line) {
  line.remove_prefix(std::min(line.find_first_not_of("[. \t\"'"), line.size()));
  const std::string_view key = line.substr(0, line.find_first_of(".]= \t\"'"));
  line.remove_prefix(key.size());
  return key;
}

/// Whether a header or a dotted key leads into one of the tables. A misspelt name stands for the nearest one.
bool names_one_of(std::string_view line, const std::set<std::string_view>& tables) {
  const std::string_view first = take_key(line);
  if (tables.contains(first)) return true;
  if (is_top_level_key(first)) return tables.contains(std::string(first) + '.' + std::string(take_key(line)));
  const std::vector<std::string> meant = near_names(first, top_level_keys());
  return !meant.empty() && tables.contains(meant.front());
}

/// A line of a nested list also starts with a bracket.
bool is_header(std::string_view line) {
  if (!line.starts_with('[')) return false;
  line = trim(line.substr(std::min(line.find_first_not_of('['), line.size())));
  if (line.starts_with('"') || line.starts_with('\'')) return is_top_level_key(take_key(line));
  return !line.empty() && std::isdigit(static_cast<unsigned char>(line.front())) == 0 && line.front() != '{';
}

/// True if the line shows that a header is damaged or missing. Nodes and signers must not vanish with the
/// table before them.
bool is_of_lost_table(std::string_view line, const std::set<std::string_view>& tables) {
  if (line.starts_with("allowed-signers") || line.starts_with("gpg-keyring")) return true;
  const std::string_view first = line.substr(0, line.find_first_of(".]"));
  return line.ends_with(']') && !line.contains('=') && is_top_level_key(first) && !names_one_of(line, tables);
}

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
  text.remove_prefix(line.size());
  return line;
}

/// The first line that is not empty, a comment or the marker of a merge conflict.
std::string_view first_statement(std::string_view text) {
  while (!text.empty())
    if (const std::string_view line = trim(take_line(text));
        !line.empty() && !std::string_view("#<|=>").contains(line.front()))
      return line;
  return {};
}

/// Replaces each line of these tables.
std::string replace_lines(std::string_view text, const std::set<std::string_view>& tables,
                          std::string_view replacement) {
  std::string kept;
  bool has_header = false;
  const auto selects_table = [&](std::string_view line) {
    return is_header(line) ||
           (!has_header && line.contains('=') && !line.starts_with('=') && !line.starts_with('#'));
  };
  for (bool keeps = true; !text.empty();) {
    const std::string_view line = take_line(text);
    const std::string_view content = trim(line);
    has_header = has_header || is_header(content);
    if (selects_table(content)) keeps = !names_one_of(content, tables);
    // A merge conflict belongs to the table that it starts with.
    if (content.starts_with("<<<<<<<"))
      if (const std::string_view next = first_statement(text); selects_table(next))
        keeps = !names_one_of(next, tables);
    kept += keeps || is_of_lost_table(content, tables) ? line : replacement;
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
