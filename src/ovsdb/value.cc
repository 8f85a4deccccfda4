#include "ovsdb/value.h"

#include <algorithm>

namespace kiln::ovsdb {
namespace {

template <typename T>
std::optional<T> only(const Set& atoms) {
  if (atoms.size() != 1) return std::nullopt;
  const T* atom = std::get_if<T>(&atoms.front());
  return atom ? std::optional<T>(*atom) : std::nullopt;
}

template <typename T>
std::vector<T> all(const Set& atoms) {
  std::vector<T> values;
  for (const Atom& atom : atoms)
    if (const T* value = std::get_if<T>(&atom)) values.push_back(*value);
  return values;
}

}  // namespace

Value Value::set(std::vector<Atom> atoms) {
  if (!std::ranges::is_sorted(atoms)) std::ranges::sort(atoms);  // a server sends them in order
  const auto twice = std::ranges::unique(atoms);
  atoms.erase(twice.begin(), twice.end());
  Value value;
  value.content_ = std::move(atoms);
  return value;
}

Value Value::strings(const std::vector<std::string>& atoms) {
  return set({atoms.begin(), atoms.end()});
}

Value Value::strings(const std::map<std::string, std::string>& pairs) {
  Map map;
  map.reserve(pairs.size());
  for (const auto& [key, text] : pairs) map.emplace_hint(map.end(), key, text);
  return map;
}

bool Value::toggle(const Atom& atom) {
  Set& set = is_map() ? content_.emplace<Set>() : std::get<Set>(content_);
  const auto place = std::ranges::lower_bound(set, atom);
  const bool is_new = place == set.end() || *place != atom;
  if (is_new)
    set.insert(place, atom);
  else
    set.erase(place);
  return is_new;
}

bool Value::empty() const {
  return atoms().empty() && pairs().empty();
}

const Set& Value::atoms() const {
  static const Set kNone;
  const Set* set = std::get_if<Set>(&content_);
  return set ? *set : kNone;
}

const Map& Value::pairs() const {
  static const Map kNone;
  const Map* map = std::get_if<Map>(&content_);
  return map ? *map : kNone;
}

std::optional<std::string> Value::as_string() const {
  return only<std::string>(atoms());
}
std::optional<bool> Value::as_bool() const {
  return only<bool>(atoms());
}
std::optional<std::int64_t> Value::as_integer() const {
  return only<std::int64_t>(atoms());
}
std::optional<Uuid> Value::as_uuid() const {
  return only<Uuid>(atoms());
}
const std::string* Value::only_string() const {
  return atoms().size() == 1 ? std::get_if<std::string>(&atoms().front()) : nullptr;
}
std::vector<std::string> Value::as_strings() const {
  return all<std::string>(atoms());
}
std::vector<Uuid> Value::as_uuids() const {
  return all<Uuid>(atoms());
}

std::map<std::string, std::string> Value::as_string_map() const {
  std::map<std::string, std::string> map;
  for (const auto& [key, value] : pairs()) {
    const auto* name = std::get_if<std::string>(&key);
    const auto* text = std::get_if<std::string>(&value);
    if (name && text) map.emplace(*name, *text);
  }
  return map;
}

const std::string* Value::find(const std::string& key) const {
  // As atoms are sorted, without making one of the key.
  const auto is_before = [](const Map::value_type& pair, const std::string& wanted) {
    const auto* text = std::get_if<std::string>(&pair.first);
    return text ? *text < wanted : pair.first < Atom(std::string());
  };
  const auto found = std::lower_bound(pairs().begin(), pairs().end(), key, is_before);
  const auto* name = found == pairs().end() ? nullptr : std::get_if<std::string>(&found->first);
  if (!name || *name != key) return nullptr;
  return std::get_if<std::string>(&found->second);
}

std::optional<std::string> Value::at(const std::string& key) const {
  const std::string* text = find(key);
  return text ? std::optional(*text) : std::nullopt;
}

bool Value::operator==(const Value& other) const {
  if (empty() && other.empty()) return true;
  return content_ == other.content_;
}

void apply_changes(Table& table, RowChanges changes) {
  for (auto& [uuid, row] : changes) {
    if (row)
      table.insert_or_assign(uuid, std::move(*row));
    else
      table.erase(uuid);
  }
}

const Value& column(const Row& row, std::string_view name) {
  static const Value kDefault;
  // A row has few columns, and their lengths tell most of them apart.
  for (const auto& [called, value] : row)
    if (called == name) return value;
  return kDefault;
}

}  // namespace kiln::ovsdb
