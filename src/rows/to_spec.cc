#include "rows/to_spec.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "base/address.h"
#include "rows/columns.h"
#include "rows/map_keys.h"
#include "rows/owner.h"

namespace kiln::rows {
namespace {

std::unexpected<Error> inexpressible(std::string what) {
  return fail(ErrorCode::malformed, std::move(what));
}

/// A pair that the spec cannot hold is left out if others may write to the map too.
Result<RowValue> map_value(const RowKind& kind, const RowKey& key, const ovsdb::Row& row,
                           const SpecRules& rules) {
  const State written = seen_keys(RowSpec(kind), row);
  TextMap map;
  for (const auto& [name, value] : map_in(column(row, key.column))) {
    const std::string path = std::string(key.column) + ':' + name;
    if (mark_of(row) && !written.contains(path)) continue;
    const Field* const known = key.field.find_key(name);
    if (rules.normal_text(Format::northbound_name, name) == name &&
        rules.is_map_value(known ? *known : Field{.may_be_empty = key.field.may_be_empty}, value))
      map.emplace(name, value);
    else if (key.whole)
      return inexpressible(path + " = " + value);
  }
  return map;
}

RowValue reference_value(const RowKey& key, const ovsdb::Value& value, const SpecRules& rules) {
  std::vector<std::string> keys;
  for (const Uuid& uuid : value.as_uuids())
    if (auto known = rules.key_of(uuid)) keys.push_back(std::move(*known));
  std::ranges::sort(keys);
  if (key.refers_to_one()) return keys.empty() ? std::string() : keys.front();
  return keys;
}

Result<RowValue> list_value(const RowKey& key, const ovsdb::Value& value, const SpecRules& rules) {
  std::set<std::string> texts;
  for (const std::string& text : value.as_strings()) {
    const auto normal = rules.normal_text(key.field.format, normal_words(text));
    if (!normal) return inexpressible("the address `" + text + '`');
    texts.insert(*normal);
  }
  return std::vector<std::string>(texts.begin(), texts.end());
}

Result<RowValue> text_value(const RowKey& key, const std::string& text, const SpecRules& rules) {
  if (text.empty() && key.field.required) return inexpressible(std::string("it has no ") + key.column);
  if (text.empty()) return text;
  const std::optional<std::string> normal = rules.normal_text(key.field.format, text);
  if (!normal || (!key.field.choices.empty() && std::ranges::count(key.field.choices, text) == 0))
    return inexpressible(std::string(key.column) + ' ' + text);
  return *normal;
}

Result<RowValue> number_value(const RowKey& key, const ovsdb::Value& value) {
  if (value.empty() && !key.field.required) return key.otherwise;
  const std::int64_t number = value.as_integer().value_or(0);
  if (number < key.field.minimum || number > key.field.maximum)
    return inexpressible(std::string(key.column) + ' ' + std::to_string(number));
  if (std::holds_alternative<std::optional<int>>(key.otherwise)) return static_cast<int>(number);
  return number;
}

Result<RowValue> value_of_key(const RowSpec& spec, const RowKey& key, const ovsdb::Row& row,
                              const SpecRules& rules) {
  if (mark_of(row) && !manages(key, spec, row)) return key.otherwise;
  if (key.is_map()) return map_value(*spec.kind, key, row, rules);
  const ovsdb::Value& value = column(row, key.column);
  std::string text = value.as_string().value_or("");
  if (key.field.name == "name") {
    if (!rules.normal_text(key.field.format, text))
      return inexpressible("its name is not valid in the configuration");
    return text == spec.row_name() ? key.otherwise : RowValue(text);
  }
  if (std::string_view(key.column) == spec.kind->label_column && text == label_of(spec)) return key.otherwise;
  if (key.derived) return !value.empty();
  if (key.refers_to) return reference_value(key, value, rules);
  if (std::holds_alternative<std::vector<std::string>>(key.otherwise)) return list_value(key, value, rules);
  if (const auto* const flag = std::get_if<bool>(&key.otherwise)) return value.as_bool().value_or(*flag);
  if (std::holds_alternative<std::string>(key.otherwise)) return text_value(key, text, rules);
  return number_value(key, value);
}

}  // namespace

Result<RowSpec> to_spec(const RowKind& kind, const std::string& key, const ovsdb::Row& row,
                        const SpecRules& rules) {
  RowSpec spec(kind, key);
  for (const RowKey& each : kind.keys) {
    KILN_TRY_ASSIGN(RowValue value, value_of_key(spec, each, row, rules));
    spec[each.field.name] = std::move(value);
  }
  for (const char* const name : kind.emptied)
    if (const std::string value = text_of(column(row, name)); !value.empty() && spec.empties(name))
      return inexpressible(std::string(name) + ' ' + value);
  for (const RowKey& each : kind.keys)
    if (each.recover) each.recover(column(row, each.column), spec);
  for (const RowKey& each : kind.keys)
    if (each.derived &&
        column_attribute(each, column(row, each.column)) != column_attribute(each, column_value(each, spec)))
      return inexpressible(std::string("a ") + each.column + " that differs from its addresses");
  spec.protect = is_protected(row);
  return spec;
}

}  // namespace kiln::rows
