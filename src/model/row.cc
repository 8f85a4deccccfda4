#include "model/row.h"

#include <algorithm>

#include "base/assert.h"
#include "model/id.h"

namespace kiln {
namespace {

const RowKey& key_called(const RowKind& kind, std::string_view name) {
  const auto name_of = [](const RowKey& each) { return each.field.name; };
  if (const auto key = std::ranges::find(kind.keys, name, name_of); key != kind.keys.end()) return *key;
  const auto found = std::ranges::find(kind.sugar, name, name_of);
  KILN_ASSERT(found != kind.sugar.end());
  return *found;
}

}  // namespace

const RowKey* RowKind::find_key(std::string_view called_so) const {
  const auto key = std::ranges::find(keys, called_so, [](const RowKey& each) { return each.field.name; });
  return key == keys.end() ? nullptr : &*key;
}

RowSpec::RowSpec(const RowKind& of, const std::string& key) : kind(&of) {
  const ResourceId id{of.name, key};
  if (of.parent) parent = id.parent();
  name = of.parent ? id.own_name() : key;
}

std::string RowSpec::row_name() const {
  if (!kind->find_key("name")) return name;
  const std::string& own = text("name");
  if (!own.empty()) return own;
  std::string joined = key();
  std::ranges::replace(joined, '/', '-');
  return joined;
}

const RowValue& RowSpec::at(std::string_view key) const {
  for (const auto& [of, value] : values)
    if (of->field.name == key) return value;
  return key_called(*kind, key).otherwise;
}

RowValue& RowSpec::operator[](std::string_view key) {
  for (auto& [of, value] : values)
    if (of->field.name == key) return value;
  const RowKey& of = key_called(*kind, key);
  return values.emplace_back(&of, of.otherwise).second;
}

const std::string& RowSpec::text(std::string_view key) const {
  return std::get<std::string>(at(key));
}

const std::vector<std::string>& RowSpec::texts(std::string_view key) const {
  return std::get<std::vector<std::string>>(at(key));
}

bool RowSpec::empties(std::string_view column) const {
  return std::ranges::find(kind->emptied, column) != kind->emptied.end() &&
         std::ranges::none_of(values, [&](const auto& said) {
           return said.first->column == column && said.second != said.first->otherwise;
         });
}

bool RowSpec::flag(std::string_view key) const {
  return std::get<bool>(at(key));
}

std::optional<std::int64_t> number_of(const RowValue& value) {
  if (const auto* narrow = std::get_if<std::optional<int>>(&value)) return *narrow;
  const auto* wide = std::get_if<std::optional<std::int64_t>>(&value);
  return wide ? *wide : std::nullopt;
}

}  // namespace kiln
