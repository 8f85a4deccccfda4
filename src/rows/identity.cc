#include "rows/identity.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <variant>

#include "base/address.h"
#include "model/field.h"
#include "model/row.h"
#include "model/state.h"
#include "ovsdb/value.h"
#include "rows/columns.h"

namespace kiln::rows {
namespace {

std::string comparable_text(const RowKey& key, const ovsdb::Value& value) {
  std::string text;
  for (const auto& [name, content] : map_in(value)) text.append(name).append("=").append(content) += '\n';
  if (const auto attribute = column_attribute(key, value)) text = to_text(*attribute);
  if (key.field.format == Format::text) return text;
  const auto network = IpInterface::parse(text);
  return network ? network->text() : normal_words(text);
}

template <typename ValueOf>
std::string joined_identity(const RowKind& kind, const ValueOf& value_of) {
  std::string text;
  for (const std::string_view name : kind.identity) {
    const RowKey& key = *kind.find_key(name);
    text.append(comparable_text(key, value_of(key))) += '\0';
  }
  return text;
}

}  // namespace

std::string identity_of(const RowSpec& spec) {
  return joined_identity(*spec.kind, [&](const RowKey& key) { return column_value(key, spec); });
}

std::string identity_of(const RowKind& kind, const ovsdb::Row& row) {
  return joined_identity(kind, [&](const RowKey& key) { return column(row, key.column); });
}

bool has_values_of(const RowSpec& spec, const ovsdb::Row& row) {
  return std::ranges::all_of(spec.kind->keys, [&](const RowKey& key) {
    const RowValue& wanted = spec.at(key.field.name);
    const ovsdb::Value& live = column(row, key.column);
    const bool is_label = std::string_view(key.column) == spec.kind->label_column;
    if (key.refers_to != nullptr || (is_label && wanted == key.otherwise)) return true;
    if (key.is_map() && !key.whole) return std::ranges::includes(map_in(live), std::get<TextMap>(wanted));
    return comparable_text(key, live) == comparable_text(key, column_value(key, spec));
  });
}

}  // namespace kiln::rows
