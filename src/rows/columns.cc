#include "rows/columns.h"

#include <algorithm>
#include <set>

#include "base/address.h"

namespace kiln::rows {
namespace {

struct ToColumn {
  ovsdb::Value operator()(const std::string& text) const { return text.empty() ? ovsdb::Value() : text; }
  ovsdb::Value operator()(bool flag) const { return flag; }
  ovsdb::Value operator()(const std::optional<int>& number) const {
    return number ? ovsdb::Value(*number) : ovsdb::Value();
  }
  ovsdb::Value operator()(const std::vector<std::string>& texts) const {
    return ovsdb::Value::strings(texts);
  }
  ovsdb::Value operator()(const TextMap& map) const { return ovsdb::Value::strings(map); }
};

struct FromColumn {
  const ovsdb::Value& value;

  std::optional<AttributeValue> operator()(const std::string& /*otherwise*/) const {
    return value.as_string().value_or("");
  }
  std::optional<AttributeValue> operator()(bool otherwise) const {
    return value.as_bool().value_or(otherwise);
  }
  std::optional<AttributeValue> operator()(const std::optional<int>& otherwise) const {
    const std::optional<std::int64_t> number = value.as_integer();
    if (!number && !otherwise) return std::nullopt;
    return number.value_or(otherwise.value_or(0));
  }
  std::optional<AttributeValue> operator()(const std::vector<std::string>& /*otherwise*/) const {
    std::set<std::string> texts;
    for (const std::string& text : value.as_strings()) texts.insert(normal_words(text));
    return texts;
  }
  std::optional<AttributeValue> operator()(const TextMap& /*otherwise*/) const { return std::nullopt; }
};

}  // namespace

ovsdb::Value column_value(const RowKey& key, const RowSpec& row) {
  return key.derived ? key.derived(row) : std::visit(ToColumn(), row.at(key.field.name));
}

std::optional<AttributeValue> column_attribute(const RowKey& key, const ovsdb::Value& value) {
  const FromColumn from{value};
  return key.derived ? from(std::vector<std::string>()) : std::visit(from, key.otherwise);
}

std::vector<std::string> names_in(const RowValue& value) {
  if (const auto* names = std::get_if<std::vector<std::string>>(&value)) return *names;
  const std::string& name = std::get<std::string>(value);
  return name.empty() ? std::vector<std::string>() : std::vector{name};
}

std::string missing_column(const RowSpec& row, const RowsSeen& rows) {
  const ovsdb::Lacking& lacking = rows.lacking();
  for (const RowKey& key : row.kind->keys) {
    const bool is_there = std::ranges::find(lacking.columns, key.column) == lacking.columns.end();
    if (is_there || row.at(key.field.name) == key.otherwise) continue;
    const std::string since = key.since[0] == '\0' ? "" : std::string("; it was added in OVN ") + key.since;
    return std::string(row.kind->table) + '.' + key.column + " is not in schema " + lacking.schema_version +
           " of OVN_Northbound" + since;
  }
  return "";
}

std::string text_of(const ovsdb::Value& value) {
  if (const auto text = value.as_string()) return *text;
  if (const auto number = value.as_integer()) return std::to_string(*number);
  return value.as_uuids().empty() ? "" : value.as_uuids().front().text();
}

}  // namespace kiln::rows
