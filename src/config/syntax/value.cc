#include "config/syntax/value.h"

#include <algorithm>

namespace kiln::config {

const Entry* Value::find(std::string_view key) const {
  const auto found = std::ranges::find(entries, key, &Entry::key);
  return found == entries.end() ? nullptr : &*found;
}

const Entry* Value::find_dotted(std::string_view path) const {
  const std::size_t dot = path.find('.');
  const Entry* entry = find(path.substr(0, dot));
  return entry == nullptr || dot == std::string_view::npos ? entry
                                                           : entry->value.find_dotted(path.substr(dot + 1));
}

Value split_off(Value& table, std::string_view key) {
  Value part;
  if (const auto found = std::ranges::find(table.entries, key, &Entry::key); found != table.entries.end()) {
    part.entries.push_back(std::move(*found));
    table.entries.erase(found);
  }
  return part;
}

bool starts_together(const Span& one, const Span& other) {
  return one.file == other.file && one.line == other.line && one.column == other.column;
}

bool same_content(const Value& one, const Value& other) {
  const auto same_entry = [](const Entry& left, const Entry& right) {
    return left.key == right.key && same_content(left.value, right.value);
  };
  return one.type == other.type && one.text == other.text && one.integer == other.integer &&
         one.boolean == other.boolean && one.in_braces == other.in_braces &&
         std::ranges::equal(one.items, other.items, same_content) &&
         std::ranges::equal(one.entries, other.entries, same_entry);
}

std::string_view name_of(Value::Type type) {
  switch (type) {
    case Value::Type::string:
      return "a string";
    case Value::Type::integer:
      return "an integer";
    case Value::Type::floating:
      return "a floating point number";
    case Value::Type::boolean:
      return "a boolean";
    case Value::Type::datetime:
      return "a date or time";
    case Value::Type::array:
      return "an array";
    case Value::Type::table:
      return "a table";
    case Value::Type::unreadable:
      return "not valid TOML";
  }
  return "";
}

}  // namespace kiln::config
