#include "resources/rows/row_comparer.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/rows/exclusive.h"
#include "resources/rows/newer_values.h"
#include "rows/columns.h"
#include "rows/map_keys.h"
#include "rows/owner.h"

namespace kiln::resources {
namespace {

/// True if each map holds the wanted strings and nothing else.
bool has_only_wanted_keys(const RowSpec& spec, const ovsdb::Row& row) {
  const auto is_same = [](const TextMap::value_type& wanted, const ovsdb::Map::value_type& seen) {
    const auto* key = std::get_if<std::string>(&seen.first);
    const auto* text = std::get_if<std::string>(&seen.second);
    return key != nullptr && text != nullptr && *key == wanted.first && *text == wanted.second;
  };
  return std::ranges::all_of(spec.kind->keys, [&](const RowKey& key) {
    const auto* wanted = std::get_if<TextMap>(&spec.at(key));
    return wanted == nullptr || (std::ranges::equal(*wanted, column(row, key.column).pairs(), is_same) &&
                                 (wanted->empty() || rows::manages(key, spec, row)));
  });
}

/// Compares what kiln records in `external_ids` beside the mark, and the keys of maps.
bool has_same_records(const RowSpec& spec, const ovsdb::Row& row, bool has_maps) {
  const ovsdb::Value& ids = column(row, "external_ids");
  const bool uses_note = std::ranges::any_of(
      spec.values, [](const auto& value) { return value.first->opt_in || value.first->is_map(); });
  if (ids.pairs().size() == 1 && !uses_note && !has_maps) return !spec.protect && spec.allocated.empty();
  const auto has_record = [&](const char* key, std::string_view wanted) {
    const std::string* const record = ids.find(key);
    return record == nullptr ? wanted.empty() : !record->empty() && *record == wanted;
  };
  const network::Allocation allocation = network::allocation_of(spec);
  return has_record(kAllocatedKey, allocation.ips) && has_record(kKeptMacKey, allocation.mac) &&
         rows::is_protected(row) == spec.protect && rows::seen_note(row) == rows::wanted_note(spec) &&
         (!has_maps || has_only_wanted_keys(spec, row) ||
          rows::seen_keys(spec, row) == rows::wanted_keys(spec));
}

bool holds_text(const ovsdb::Value& value, const std::string& text) {
  const std::string* const only = value.only_string();
  return only != nullptr && *only == text;
}

}  // namespace

RowComparer::RowComparer(const Context& context, const RowKind& kind) : context_(context), kind_(kind) {
  const RowsSeen* const seen = rows_seen(context.facts, kind);
  is_comparable_ =
      seen != nullptr && kind.has_external_ids && !kind.unique_identity &&
      (kind.parent == nullptr || rows_seen(context.facts, kind.parent()) != nullptr) &&
      std::ranges::all_of(kind.keys, [&](const RowKey& key) {
        return key.requires_named == nullptr &&
               (key.refers_to == nullptr || rows_seen(context.facts, key.refers_to()) != nullptr);
      });
  if (!is_comparable_) return;
  const RowSpec empty(kind);
  for (const RowKey& key : kind.keys) {
    Column of{.key = &key, .name = key.column, .default_value = {}};
    if (of.name == kind.name_column || of.name == kind.label_column) continue;
    of.is_lacking = std::ranges::count(seen->lacking().columns, of.name) > 0;
    if (key.derived == nullptr) {
      of.default_value = rows::column_value(key, empty);
      of.default_is_absent = rows::column_attribute(key, of.default_value) == rows::column_attribute(key, {});
    }
    columns_.push_back(std::move(of));
  }
}

bool RowComparer::is_unchanged(const OwnedRows::InPlace& own) {
  const RowSpec& spec = *own.spec;
  return is_comparable_ && !is_exclusive(spec) && is_held_by_parent(own) &&
         has_same_columns(spec, *own.row) && newer_value_in(context_, spec).empty();
}

bool RowComparer::is_held_by_parent(const OwnedRows::InPlace& own) {
  if (kind_.parent == nullptr) return true;
  if (own.spec->parent != parent_key_) {
    parent_key_ = own.spec->parent;
    const RowSpec* const parent = context_.desired.find(kind_.parent(), parent_key_);
    const std::optional<Uuid> uuid = parent != nullptr ? row_of(context_, *parent) : std::nullopt;
    siblings_ =
        uuid ? &column(rows_seen(context_.facts, kind_.parent())->rows().at(*uuid), kind_.held_in).atoms()
             : nullptr;
  }
  return siblings_ != nullptr && std::ranges::binary_search(*siblings_, ovsdb::Atom(*own.uuid));
}

bool RowComparer::has_same_references(const RowKey& key, const RowSpec& spec,
                                      const ovsdb::Value& value) const {
  const OwnedRows::ByKey& owned = rows_in(context_, key.refers_to()).wanted();
  std::vector<ovsdb::Atom> wanted;
  for (const std::string& name : rows::names_in(spec.at(key))) {
    const auto target = owned.find(name);
    if (target == owned.end()) return false;  // also a row that is yet to be adopted
    wanted.emplace_back(target->second.front());
  }
  return ovsdb::Value::set(std::move(wanted)) == value;
}

bool RowComparer::has_same_column(const Column& of, const RowSpec& spec, const ovsdb::Value& value) const {
  const RowKey& key = *of.key;
  const bool is_set = &spec.at(key) != &key.otherwise;
  if (is_set && of.is_lacking) return false;
  if (key.is_map()) return true;  // compared key by key
  if (key.refers_to != nullptr) return is_set ? has_same_references(key, spec, value) : value.empty();
  if (!is_set && key.derived == nullptr && (value.empty() ? of.default_is_absent : value == of.default_value))
    return true;
  const ovsdb::Value wanted = rows::column_value(key, spec);
  return wanted == value || rows::column_attribute(key, wanted) == rows::column_attribute(key, value);
}

bool RowComparer::has_same_columns(const RowSpec& spec, const ovsdb::Row& row) const {
  if (kind_.name_column[0] != '\0' && !holds_text(column(row, kind_.name_column), spec.row_name()))
    return false;
  if (kind_.label_column[0] != '\0' && !holds_text(column(row, kind_.label_column), rows::label_of(spec)))
    return false;
  bool has_maps = false;
  for (const Column& of : columns_) {
    const ovsdb::Value& value = column(row, of.name);
    if (!has_same_column(of, spec, value)) return false;
    has_maps = has_maps || (of.key->is_map() && (!value.empty() || &spec.at(*of.key) != &of.key->otherwise));
  }
  const auto is_filled_by_hand = [&](const char* name) {
    const ovsdb::Value& value = column(row, name);
    return !value.empty() && !rows::text_of(value).empty() && spec.empties(name);
  };
  return std::ranges::none_of(kind_.emptied, is_filled_by_hand) && has_same_records(spec, row, has_maps);
}

}  // namespace kiln::resources
