#include <string>
#include <variant>
#include <vector>

#include "catalog/catalog.h"
#include "import/import.h"
#include "model/id.h"
#include "model/row.h"
#include "model/spec.h"

// Takes a row out of an imported configuration again.

namespace kiln::importer {
namespace {

void erase_references_to(Desired& desired, const RowKind& target, const std::string& name) {
  for (const RowKind* kind : catalog::row_kinds())
    for (const RowKey& key : kind->keys) {
      if (key.refers_to == nullptr || &key.refers_to() != &target) continue;
      for (auto& [each, row] : desired.rows[kind->name].change()) {
        RowValue& value = row[key.field.name];
        if (auto* names = std::get_if<std::vector<std::string>>(&value))
          std::erase(*names, name);
        else if (std::get<std::string>(value) == name)
          value = key.otherwise;
      }
    }
}

void erase_imported_row(Imported& from, const RowKind& kind, const std::string& key) {
  for (const RowKind* below : catalog::kinds_in(kind))
    for (const RowSpec* child : from.desired.rows_in(*from.desired.find(kind, key), *below))
      erase_imported_row(from, *below, child->key());
  from.desired.rows[kind.name].change().erase(key);
  from.adopted.erase({.kind = kind.name, .name = key});
  erase_references_to(from.desired, kind, key);
}

}  // namespace

void leave_unmanaged(Imported& from, const ResourceId& row, const std::string& why) {
  const RowKind& kind = *catalog::find_row_kind(row.kind);
  erase_imported_row(from, kind, row.name);
  from.notes[""].push_back("Not imported, stays unmanaged: " + std::string(kind.called) + " `" + row.name +
                           "` (" + why + ").");
}

}  // namespace kiln::importer
