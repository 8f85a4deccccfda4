#pragma once

#include <optional>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "model/spec.h"
#include "network/model.h"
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

/// A configuration that a test writes row by row, and its models.
struct TestNetwork {
  using Texts = std::vector<std::string>;

  TestNetwork() { desired.cluster.name = "edge"; }

  void add(const RowKind& kind, const std::string& key, const RowValues& values = {}) {
    RowSpec& row = desired.row(kind, key);
    for (const auto& [name, value] : values) row[name] = value;
  }
  /// Adds a switch, and connects it to the router `r`.
  void attach(const std::string& on, const Texts& networks, const std::string& mac) {
    add(catalog::logical_router(), "r");
    add(catalog::logical_switch(), on);
    add(catalog::logical_router_port(), "r/" + on, {{"mac", mac}, {"networks", networks}});
    add(catalog::logical_switch_port(), on + "/up",
        {{"type", "router"},
         {"addresses", Texts{"router"}},
         {"options", TextMap{{"router-port", "r-" + on}}}});
  }
  /// The model of the configuration, or of the rows that applying it gives. It replaces the previous one.
  const Model& model(bool is_live) {
    if (!is_live) return model_.emplace(desired);
    tables = tables_of(desired, true);
    return model_.emplace(rows::Overlay(tables), &desired);
  }

  Desired desired;
  ovsdb::Tables tables;

 private:
  std::optional<Model> model_;
};

}  // namespace kiln::network
