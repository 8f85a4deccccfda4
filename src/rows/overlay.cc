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

const ovsdb::Row* Overlay::find(const std::string& table, const Uuid& uuid) const {
  const auto found = tables_.find(table);
  if (found == tables_.end()) return nullptr;
  const Layers& layers = found->second;
  if (const auto changed = layers.changed.find(uuid); changed != layers.changed.end()) return changed->second;
  if (layers.base != nullptr)
    if (const auto row = layers.base->find(uuid); row != layers.base->end()) return &row->second;
  if (!std::exchange(layers.is_sorted, true)) std::ranges::sort(layers.added, {}, &ovsdb::Insert::uuid);
  const auto added = std::ranges::lower_bound(layers.added, std::optional(uuid), {}, &ovsdb::Insert::uuid);
  return added != layers.added.end() && (*added)->uuid == uuid ? &(*added)->row : nullptr;
}

std::vector<std::pair<Uuid, const ovsdb::Row*>> Overlay::rows(const std::string& table) const {
  std::vector<std::pair<Uuid, const ovsdb::Row*>> all;
  const auto found = tables_.find(table);
  if (found == tables_.end()) return all;
  const Layers& layers = found->second;
  if (layers.base != nullptr)
    for (const auto& [uuid, row] : *layers.base)
      if (!layers.changed.contains(uuid)) all.emplace_back(uuid, &row);
  for (const ovsdb::Insert* insert : std::vector(layers.added))
    if (find(table, *insert->uuid) == &insert->row) all.emplace_back(*insert->uuid, &insert->row);
  for (const auto& [uuid, row] : layers.changed)
    if (row != nullptr) all.emplace_back(uuid, row);
  return all;
}

std::vector<ovsdb::Row*> Overlay::change(const std::string& table, const ovsdb::Where& where) {
  const std::optional<Uuid> one = uuid_in(where);
  std::vector<ovsdb::Row*> copies;
  for (const auto& [uuid, row] : one ? std::vector{std::pair(*one, find(table, *one))} : rows(table)) {
    if (row == nullptr) continue;
    Layers& layers = tables_[table];
    ovsdb::Row& copy = layers.copies[uuid];
    if (&copy != row) copy = *row;
    layers.changed[uuid] = &copy;
    copies.push_back(&copy);
  }
  return copies;
}

}  // namespace kiln::rows
