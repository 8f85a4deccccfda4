#include "config/merge.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <type_traits>

#include "base/text.h"
#include "config/decoding/file.h"
#include "config/decoding/format.h"

namespace kiln::config {
namespace {

using Path = std::vector<std::string>;

/// The visitor of model/describe.h that finds the shared tables.
struct SharedTableFinder {
  SharedTable found;
  bool has_settings = false;

  template <typename Member>
  void operator()(const Field& field, const Member& /*member*/) {
    has_settings = true;
    if constexpr (std::is_same_v<Member, TextMap>) found.inner.push_back({std::string(field.name), true, {}});
  }
  template <typename Spec>
  void table(const Field& field, Spec&& spec) {
    SharedTableFinder finder{{std::string(field.name), false, {}}};
    describe(finder, spec);
    // Files may also divide the settings of a top-level row with children, such as a switch.
    if constexpr (std::is_same_v<std::remove_cvref_t<Spec>, RowSpec>)
      finder.found.merges_all_keys = !spec.kind->parent && !spec.blocks.empty();
    // A table such as [logging] has only tables, each for one daemon.
    const bool has_only_tables = !field.name.empty() && !finder.has_settings;
    finder.found.merges_all_keys |= has_only_tables;
    if (has_only_tables || !finder.found.inner.empty()) found.inner.push_back(std::move(finder.found));
  }
  template <typename Spec>
  void map(const Field& field, std::map<std::string, Spec>& /*specs*/, const Spec& fresh) {
    SharedTableFinder finder{{std::string(field.name), true, {}}};
    finder.table({}, Spec(fresh));
    found.inner.push_back(std::move(finder.found));
  }
  template <typename Spec>
  void array(const Field& /*field*/, std::vector<Spec>& /*specs*/) {}
  template <typename Spec>
  void defaults(const Field& field, Spec& spec) {
    found.merges_all_keys = true;
    table(field, spec);
  }
};

void merge_table(Value& into, Value&& from, Path& path, MergeIndex& index, Diags& diags);

void merge_entry(Entry& into, Entry&& from, Path& path, MergeIndex& index, Diags& diags) {
  const bool tables = into.value.is(Value::Type::table) && from.value.is(Value::Type::table);
  const SharedTable* shared = tables ? find_shared_table(path) : nullptr;
  if (shared && (shared->merges_all_keys || shared->is_extended_by(from.value)))
    return merge_table(into.value, std::move(from.value), path, index, diags);
  if (shared && shared->is_extended_by(into.value)) {
    // Messages about the object point to its definition.
    into.key_span = from.key_span;
    into.value.span = from.value.span;
    into.value.in_braces = from.value.in_braces;
    return merge_table(into.value, std::move(from.value), path, index, diags);
  }
  const bool arrays = into.value.is(Value::Type::array) && from.value.is(Value::Type::array);
  if (arrays && path == Path{"checks"}) {
    for (Value& item : from.value.items) into.value.items.push_back(std::move(item));
    return;
  }
  const std::string what = tables ? '[' + join(path, ".") + ']' : in_backticks(join(path, "."));
  const bool is_in_one_file = from.place().file == into.place().file;
  Diag& diag = diags.error("duplicate-definition", from.place(),
                           what + (is_in_one_file ? " is defined twice" : " is defined in two files"));
  diag.notes.push_back({.text = "first defined here", .span = into.place()});
  if (is_in_one_file && from.place().file.instance() != into.place().file.instance())
    diag.help = "give each instance its own name for it, such as with `${name}`";
}

void merge_table(Value& into, Value&& from, Path& path, MergeIndex& index, Diags& diags) {
  std::map<std::string, std::size_t>& known = index[path];
  for (std::size_t i = known.size(); i < into.entries.size(); ++i) known.emplace(into.entries[i].key, i);
  for (Entry& entry : from.entries) {
    const auto found = known.find(entry.key);
    if (found == known.end()) {
      into.entries.push_back(std::move(entry));
      continue;
    }
    path.push_back(entry.key);
    merge_entry(into.entries[found->second], std::move(entry), path, index, diags);
    path.pop_back();
  }
}

}  // namespace

const SharedTable* SharedTable::find(std::string_view name) const {
  const auto found = std::ranges::find_if(
      inner, [&](const SharedTable& each) { return each.key.empty() || each.key == name; });
  return found == inner.end() ? nullptr : &*found;
}

bool SharedTable::is_extended_by(const Value& table) const {
  return !table.entries.empty() &&
         std::ranges::all_of(table.entries, [&](const Entry& entry) { return find(entry.key) != nullptr; });
}

const SharedTable* find_shared_table(const Path& path) {
  static const SharedTable kRoot = [] {
    Desired desired;
    SharedTableFinder finder;
    describe(finder, desired);
    return finder.found;
  }();
  const SharedTable* table = &kRoot;
  for (const std::string& key : path)
    if (table) table = table->find(key);
  return table;
}

void merge_equal_keys(Value& table, const Path& path, Diags& diags) {
  std::map<std::string, std::size_t> positions;
  std::vector<Entry> merged;
  merged.reserve(table.entries.size());
  MergeIndex index;
  for (Entry& entry : table.entries) {
    if (const auto [first, is_new] = positions.emplace(entry.key, merged.size()); is_new) {
      merged.push_back(std::move(entry));
    } else {
      Path inner = path;
      inner.push_back(entry.key);
      merge_entry(merged[first->second], std::move(entry), inner, index, diags);
    }
  }
  table.entries = std::move(merged);
}

void merge(Value& into, Value&& from, MergeIndex& index, Diags& diags) {
  Path path;
  merge_table(into, std::move(from), path, index, diags);
}

}  // namespace kiln::config
