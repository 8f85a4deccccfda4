#include "config/merge.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <type_traits>
#include <utility>

#include "base/text.h"
#include "config/decoding/file.h"
#include "config/decoding/format.h"
#include "config/sugar/range.h"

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
  void array(const Field& field, std::vector<Spec>& /*specs*/) {
    if (field.is_appended) found.inner.push_back({std::string(field.name), false, {}, true});
  }
  template <typename Spec>
  void defaults(const Field& field, Spec& spec) {
    found.merges_all_keys = true;
    table(field, spec);
  }
};

void merge_table(Value& into, Value&& from, Path& path, MergeIndex& index, Diags& diags);

void report_duplicate(const Entry& first, const Entry& second, const Path& path, const SharedTable* shared,
                      Diags& diags) {
  const bool tables = first.value.is(Value::Type::table) && second.value.is(Value::Type::table);
  const std::string what = tables ? '[' + join(path, ".") + ']' : in_backticks(join(path, "."));
  const bool is_in_one_file = second.place().file == first.place().file;
  // Two tables of one member conflict with each other, not with their range.
  const auto own = std::ranges::find(first.value.entries, Value::Origin::both,
                                     [](const Entry& entry) { return entry.value.origin; });
  const bool are_members = own != first.value.entries.end() && second.value.origin == Value::Origin::own;
  const Span& earlier = are_members ? own->key_span : first.place();
  // Modules are merged last, but the table outside of one is the one to change.
  const bool is_of_module = earlier.file.instance().empty() && !second.place().file.instance().empty();
  Diag& diag = diags.error("duplicate-definition", is_of_module ? earlier : second.place(),
                           what + (is_in_one_file ? " is defined twice" : " is defined in two files"));
  diag.notes.push_back({.text = is_of_module ? "the module defines it here" : "first defined here",
                        .span = is_of_module ? second.place() : earlier});
  std::vector<std::string> advice;
  if (shared != nullptr && !shared->inner.empty() && shared->inner.front().is_array)
    advice.push_back(fmt::format("to add a rule, write only [[{}.{}]], without this table", join(path, "."),
                                 shared->inner.front().key));
  if (is_in_one_file && second.place().file.instance() != first.place().file.instance())
    advice.emplace_back("give each instance its own name for it, such as with `${name}`");
  else if (first.value.origin != Value::Origin::own && second.value.origin != Value::Origin::own)
    advice.emplace_back("ranges cannot overlap; to change one member of a range, give it a table of its own");
  else if (are_members)
    advice.emplace_back("give a member of a range only one table of its own");
  else if (is_of_module)
    advice.emplace_back("to change a value for one instance, make it a variable of the module");
  diag.help = join(advice, "; ");
}

/// Tables are overridden key by key, and any other value as a whole, but only once.
void override_keys(Value& table, Value&& own, Path& path, Diags& diags) {
  std::map<std::string, std::size_t> positions;
  for (const Entry& entry : table.entries) positions.emplace(entry.key, positions.size());
  for (Entry& entry : own.entries) {
    const auto known = positions.find(entry.key);
    Entry& old = known == positions.end() ? table.entries.emplace_back() : table.entries[known->second];
    path.push_back(entry.key);
    const SharedTable* shared = find_shared_table(path);
    const bool is_open =
        old.value.origin != Value::Origin::both ||
        (shared != nullptr && (shared->merges_all_keys || shared->is_extended_by(entry.value) ||
                               shared->is_extended_by(old.value)));
    if (known != positions.end() && is_open && entry.value.is(Value::Type::table) &&
        old.value.is(Value::Type::table)) {
      old.key_span = entry.key_span;
      override_keys(old.value, std::move(entry.value), path, diags);
    } else if (old.value.origin == Value::Origin::both) {
      report_duplicate(old, entry, path, nullptr, diags);
    } else {
      old = std::move(entry);
      Value keys;  // are set again, to mark them
      keys.entries.swap(old.value.entries);
      override_keys(old.value, std::move(keys), path, diags);
    }
    old.value.origin = Value::Origin::both;
    path.pop_back();
  }
}

/// Only the files that use a module may override its ranges. In another module, the name is an accident.
bool may_override(const Entry& own, const Entry& range) {
  const std::string& outer = own.place().file.instance();
  return outer.empty() || (range.place().file.instance() + '/').starts_with(outer + '/');
}

/// Returns true if the entry belongs at the position of `from`.
bool merge_entry(Entry& into, Entry&& from, Path& path, MergeIndex& index, Diags& diags) {
  using Origin = Value::Origin;
  const bool tables = into.value.is(Value::Type::table) && from.value.is(Value::Type::table);
  const SharedTable* shared = find_shared_table(path);
  if (shared && shared->is_array && into.value.is(Value::Type::array) && from.value.is(Value::Type::array)) {
    std::ranges::move(from.value.items, std::back_inserter(into.value.items));
    return false;
  }
  const auto extends = [&](const Entry& entry) {
    return tables && shared && shared->is_extended_by(entry.value);
  };
  const bool is_range_later = from.value.origin == Origin::range;
  const Entry& range = is_range_later ? from : into;
  const Entry& own = is_range_later ? into : from;
  const bool is_extension = extends(own);
  if (tables && own.value.origin == Origin::own && may_override(own, range) &&
      (range.value.origin == Origin::range || (range.value.origin == Origin::both && is_extension))) {
    if (is_range_later) std::swap(into, from);
    // In a table that only adds entries, braces have always been text.
    if (!is_extension) {
      into.value.origin = Origin::both;
      fill_placeholders(from, into.value.member_number, diags);
    }
    override_keys(into.value, std::move(from.value), path, diags);
    for (auto at = index.lower_bound(path); at != index.end() && at->first.size() >= path.size() &&
                                            std::equal(path.begin(), path.end(), at->first.begin());)
      at = index.erase(at);
    return is_range_later && !is_extension;
  }
  const bool is_added = (tables && shared && shared->merges_all_keys) || extends(from);
  if (!is_added && !extends(into)) {
    report_duplicate(into, from, path, shared, diags);
    return false;
  }
  if (!is_added) {
    // Messages about the object point to its definition.
    into.key_span = from.key_span;
    into.value.span = from.value.span;
    into.value.in_braces = from.value.in_braces;
    into.value.origin = from.value.origin;
    into.value.member_number = from.value.member_number;
    for (Entry& added : into.value.entries)
      if (const Entry* defined = from.value.find(added.key); defined && defined->value.is(Value::Type::array))
        added.value.span = defined->value.span;
  }
  merge_table(into.value, std::move(from.value), path, index, diags);
  return false;
}

void merge_table(Value& into, Value&& from, Path& path, MergeIndex& index, Diags& diags) {
  std::map<std::string, std::size_t>& known = index[path];
  for (std::size_t i = known.size(); i < into.entries.size(); ++i) known.emplace(into.entries[i].key, i);
  for (Entry& entry : from.entries) {
    const auto [found, is_new] = known.try_emplace(entry.key, into.entries.size());
    if (is_new) {
      into.entries.push_back(std::move(entry));
      continue;
    }
    const std::size_t at = found->second;
    path.push_back(entry.key);
    const bool moves = merge_entry(into.entries[at], std::move(entry), path, index, diags);
    path.pop_back();
    // The order of nodes decides their services, so an exception must not change it.
    if (!moves || path.size() > 1) continue;
    const auto moved = into.entries.begin() + static_cast<std::ptrdiff_t>(at);
    std::rotate(moved, moved + 1, into.entries.end());
    for (auto& [key, position] : known) position -= position > at ? 1 : 0;
    found->second = into.entries.size() - 1;
  }
}

}  // namespace

const SharedTable* SharedTable::find(std::string_view name) const {
  const auto found = std::ranges::find_if(
      inner, [&](const SharedTable& each) { return each.key.empty() || each.key == name; });
  return found == inner.end() ? nullptr : &*found;
}

bool SharedTable::is_extended_by(const Value& table) const {
  if (table.entries.empty()) return false;
  const bool has_header = !starts_together(table.span, table.entries.front().value.span);
  return std::ranges::all_of(table.entries, [&](const Entry& entry) {
    const SharedTable* const added = find(entry.key);
    return added != nullptr && (!added->is_array || (!has_header && entry.value.is(Value::Type::array)));
  });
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
  Value all;
  all.entries.swap(table.entries);
  table.entries.reserve(all.entries.size());
  Path inner = path;
  MergeIndex index;
  merge_table(table, std::move(all), inner, index, diags);
}

void merge(Value& into, Value&& from, MergeIndex& index, Diags& diags) {
  Path path;
  merge_table(into, std::move(from), path, index, diags);
}

}  // namespace kiln::config
