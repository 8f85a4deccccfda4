#include "rows/overlay.h"

#include <algorithm>
#include <variant>

namespace kiln::rows {

std::optional<Uuid> uuid_in(const ovsdb::Where& where) {
  return where.empty() || where.front().column != "_uuid" ? std::nullopt : where.front().value.as_uuid();
}

void Overlay::apply(const ovsdb::Transaction& transaction) {
  for (const ovsdb::Operation& operation : transaction) {
    if (const auto* insert = std::get_if<ovsdb::Insert>(&operation); insert && insert->uuid) {
      Layers& layers = tables_[insert->table];
      layers.is_sorted = false;
      if (layers.changed.contains(*insert->uuid))  // it was deleted before
        layers.changed[*insert->uuid] = &insert->row;
      else
        layers.added.push_back(insert);
    } else if (const auto* update = std::get_if<ovsdb::Update>(&operation)) {
      for (ovsdb::Row* row : change(update->table, update->where))
        for (const auto& [name, value] : update->row) (*row)[name] = value;
    } else if (const auto* mutate = std::get_if<ovsdb::Mutate>(&operation)) {
      for (ovsdb::Row* row : change(mutate->table, mutate->where))
        for (const ovsdb::Mutation& mutation : mutate->mutations)
          if (auto value = ovsdb::mutated((*row)[mutation.column], mutation))
            (*row)[mutation.column] = std::move(*value);
    } else if (const auto* deletion = std::get_if<ovsdb::Delete>(&operation)) {
      if (const auto uuid = uuid_in(deletion->where)) tables_[deletion->table].changed[*uuid] = nullptr;
    }
  }
}

const ovsdb::Row* Overlay::Layers::find(const Uuid& uuid) {
  if (const auto row = changed.find(uuid); row != changed.end()) return row->second;
  if (base != nullptr && base->contains(uuid)) return &base->at(uuid);
  if (!std::exchange(is_sorted, true)) std::ranges::sort(added, {}, &ovsdb::Insert::uuid);
  const auto insert = std::ranges::lower_bound(added, std::optional(uuid), {}, &ovsdb::Insert::uuid);
  return insert != added.end() && (*insert)->uuid == uuid ? &(*insert)->row : nullptr;
}

std::vector<std::pair<Uuid, const ovsdb::Row*>> Overlay::rows(const std::string& table) const {
  if (!tables_.contains(table)) return {};
  const Layers& layers = tables_.at(table);
  const ovsdb::Table none;
  const ovsdb::Table& base = layers.base == nullptr ? none : *layers.base;
  std::vector<std::pair<Uuid, const ovsdb::Row*>> all;
  all.reserve(base.size() + layers.added.size());
  for (const auto& [uuid, row] : base)
    if (!layers.changed.contains(uuid)) all.emplace_back(uuid, &row);
  for (const ovsdb::Insert* insert : layers.added)
    if (!layers.changed.contains(*insert->uuid) && !base.contains(*insert->uuid))
      all.emplace_back(*insert->uuid, &insert->row);
  for (const auto& [uuid, row] : layers.changed)
    if (row != nullptr) all.emplace_back(uuid, row);
  std::ranges::sort(all, {}, &decltype(all)::value_type::first);
  return all;
}

std::vector<ovsdb::Row*> Overlay::change(const std::string& table, const ovsdb::Where& where) {
  const std::optional<Uuid> one = uuid_in(where);
  Layers& layers = tables_[table];
  std::vector<ovsdb::Row*> copies;
  for (const auto& [uuid, row] : one ? std::vector{std::pair(*one, layers.find(*one))} : rows(table)) {
    if (row == nullptr) continue;
    ovsdb::Row& copy = layers.copies[uuid];
    if (&copy != row) copy = *row;
    layers.changed[uuid] = &copy;
    copies.push_back(&copy);
  }
  return copies;
}

}  // namespace kiln::rows
