#pragma once

#include "catalog/catalog.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "rows/columns.h"

namespace kiln::network {

/// The rows that applying an expanded configuration gives, with or without their ownership marks.
inline ovsdb::Tables tables_of(const Desired& desired, bool is_marked) {
  std::map<std::pair<const RowKind*, std::string>, Uuid> uuids;
  const auto uuid_of = [&](const RowKind& kind, const std::string& key) {
    const std::size_t number = uuids.size() + 1;
    const Uuid next{{static_cast<std::uint8_t>(number * 37), static_cast<std::uint8_t>(number >> 8U)}};
    return uuids.try_emplace({&kind, key}, next).first->second;
  };
  ovsdb::Tables tables;
  for (const RowKind* kind : catalog::row_kinds())
    for (const auto& [key, spec] : desired.rows_of(*kind)) {
      ovsdb::Row& row = tables[kind->table][uuid_of(*kind, key)];
      for (const RowKey& each : kind->keys)
        if (each.refers_to == nullptr)
          row[each.column] = rows::column_value(each, spec);
        else
          for (const std::string& name : rows::names_in(spec.at(each)))
            row[each.column].toggle(uuid_of(each.refers_to(), name));
      if (kind->name_column[0] != '\0') row[kind->name_column] = spec.row_name();
      if (is_marked)
        row["external_ids"] =
            ovsdb::Value::string_map({{kOwnerKey, owner_mark(desired.cluster.name, {kind->name, key})}});
      if (kind->parent != nullptr)
        tables[kind->parent().table][uuid_of(kind->parent(), spec.parent)][kind->held_in].toggle(
            uuid_of(*kind, key));
    }
  return tables;
}

}  // namespace kiln::network
