#include "rows/columns.h"

#include <algorithm>
#include <set>

#include "base/address.h"
#include "base/number.h"

namespace kiln::rows {
namespace {

struct ToColumn {
  const RowKey& key;

  ovsdb::Value operator()(const std::string& text) const {
    return text.empty() && !key.never_absent ? ovsdb::Value() : text;
  }
  ovsdb::Value operator()(bool flag) const { return flag; }
  template <typename Number>
  ovsdb::Value operator()(const std::optional<Number>& number) const {
    const std::optional<std::int64_t> written = number ? *number : number_of(key.otherwise);
    return written ? ovsdb::Value(*written) : ovsdb::Value();
  }
  ovsdb::Value operator()(const std::vector<std::string>& texts) const {
    return ovsdb::Value::strings(texts);
  }
  ovsdb::Value operator()(const TextMap& map) const { return map_column(key, map); }
};

struct FromColumn {
  const ovsdb::Value& value;
  bool required;  ///< The server omits a column that must hold a number if the number is 0.

  std::optional<AttributeValue> operator()(const std::string& /*otherwise*/) const {
    return value.as_string().value_or("");
  }
  std::optional<AttributeValue> operator()(bool otherwise) const {
    return value.as_bool().value_or(otherwise);
  }
  template <typename Number>
  std::optional<AttributeValue> operator()(const std::optional<Number>& otherwise) const {
    const std::optional<std::int64_t> number = value.as_integer();
    if (!number && !otherwise && !required) return std::nullopt;
    return number.value_or(otherwise.value_or(0));
  }
  std::optional<AttributeValue> operator()(const std::vector<std::string>& /*otherwise*/) const {
    std::set<std::string> texts;
    for (const ovsdb::Atom& atom : value.atoms())
      if (const auto* text = std::get_if<std::string>(&atom)) texts.insert(normal_words(*text));
    return texts;
  }
  std::optional<AttributeValue> operator()(const TextMap& /*otherwise*/) const { return std::nullopt; }
};

}  // namespace

ovsdb::Value column_value(const RowKey& key, const RowSpec& row) {
  return key.derived ? key.derived(row) : std::visit(ToColumn{key}, row.at(key));
}

ovsdb::Value omitted_value(const RowKey& key) {
  if (key.refers_to != nullptr || key.derived != nullptr) return {};
  if (std::holds_alternative<std::string>(key.otherwise))
    return key.never_absent || key.field.required ? ovsdb::Value("") : ovsdb::Value();
  if (const bool* const flag = std::get_if<bool>(&key.otherwise))
    return *flag ? ovsdb::Value() : ovsdb::Value(false);
  const bool is_number = std::holds_alternative<std::optional<int>>(key.otherwise) ||
                         std::holds_alternative<std::optional<std::int64_t>>(key.otherwise);
  return is_number && (key.field.required || number_of(key.otherwise)) ? ovsdb::Value(0) : ovsdb::Value();
}

std::optional<AttributeValue> column_attribute(const RowKey& key, const ovsdb::Value& value) {
  const FromColumn from{value, key.field.required};
  return key.derived ? from(std::vector<std::string>()) : std::visit(from, key.otherwise);
}

std::string label_of(const RowSpec& row) {
  constexpr std::size_t kLongestLabel = 63;
  for (const auto& [key, value] : row.values)
    if (std::string_view(key->column) == row.kind->label_column && value != key->otherwise)
      return std::get<std::string>(value);
  return row.key().substr(0, kLongestLabel);
}

TextMap map_in(const ovsdb::Value& value) {
  TextMap map = value.as_string_map();
  for (const auto& [key, content] : value.pairs()) {
    const auto* name = std::get_if<std::string>(&key);
    const auto* number = std::get_if<std::int64_t>(&content);
    if (name && number) map.emplace(*name, std::to_string(*number));
  }
  return map;
}

ovsdb::Value map_column(const RowKey& key, const TextMap& map) {
  if (!key.field.of_numbers) return ovsdb::Value::strings(map);
  ovsdb::Map pairs;
  for (const auto& [name, text] : map) pairs.emplace(name, number_in<std::int64_t>(text).value_or(0));
  return pairs;
}

std::vector<std::string> names_in(const RowValue& value) {
  if (const auto* names = std::get_if<std::vector<std::string>>(&value)) return *names;
  const std::string& name = std::get<std::string>(value);
  return name.empty() ? std::vector<std::string>() : std::vector{name};
}

bool lacks_table(const RowsSeen& rows) {
  return std::ranges::count(rows.lacking().columns, "external_ids") > 0;
}

std::string missing_column(const RowSpec& row, const RowsSeen& rows) {
  const ovsdb::Lacking& lacking = rows.lacking();
  if (lacking.columns.empty()) return "";
  const auto sentence = [&](const std::string& what, const std::string& since) {
    return what + " is not in schema " + lacking.schema_version + " of OVN_Northbound" +
           (since.empty() ? "" : "; it was added in OVN " + since);
  };
  if (lacks_table(rows)) return sentence(std::string("the table ") + row.kind->table, row.kind->since);
  for (const RowKey& key : row.kind->keys) {
    const bool is_there = std::ranges::find(lacking.columns, key.column) == lacking.columns.end();
    if (is_there || row.at(key) == key.otherwise) continue;
    return sentence(std::string(row.kind->table) + '.' + key.column, key.since);
  }
  return "";
}

std::string text_of(const ovsdb::Value& value) {
  if (const auto text = value.as_string()) return *text;
  if (const auto number = value.as_integer()) return std::to_string(*number);
  return value.as_uuids().empty() ? "" : value.as_uuids().front().text();
}

}  // namespace kiln::rows
