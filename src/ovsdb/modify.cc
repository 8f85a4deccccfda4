#include "ovsdb/modify.h"

#include <algorithm>
#include <iterator>

namespace kiln::ovsdb {
namespace {

Value modified(const Value& old, const Value& difference, const ColumnSchema& type) {
  if (type.is_map) {
    Map pairs = old.pairs();
    for (const auto& [key, value] : difference.pairs()) {
      const auto [pair, is_new] = pairs.emplace(key, value);
      if (!is_new && pair->second == value)
        pairs.erase(pair);
      else
        pair->second = value;
    }
    return pairs;
  }
  if (!type.is_set) return difference;
  Set atoms;
  std::ranges::set_symmetric_difference(old.atoms(), difference.atoms(), std::back_inserter(atoms));
  return Value::set(std::move(atoms));
}

bool is_default(const Value& value, const ColumnSchema& type) {
  if (type.is_optional || value.atoms().size() != 1) return value.empty();
  return std::visit([]<typename Sort>(const Sort& atom) { return atom == Sort{}; }, value.atoms().front());
}

}  // namespace

void modify(Row& row, const Row& difference, const std::map<std::string, ColumnSchema>& columns) {
  for (const auto& [name, change] : difference) {
    const auto type = columns.find(name);
    if (type == columns.end()) continue;
    row[name] = modified(column(row, name), change, type->second);
    if (is_default(row[name], type->second)) row.erase(name);
  }
}

}  // namespace kiln::ovsdb
