#include "import/api_rows.h"

#include <set>
#include <utility>

#include "catalog/catalog.h"
#include "resources/nb/rows.h"
#include "resources/provider/object_name.h"

namespace kiln::importer {

std::size_t separate_api_rows(Facts& facts, bool keep) {
  std::set<Uuid> found;
  for (const RowKind* kind : catalog::row_kinds()) {
    const RowsSeen* seen = resources::rows_seen(facts, *kind);
    if (seen == nullptr) continue;
    ovsdb::Table rows;
    for (const auto& [uuid, row] : seen->rows()) {
      const bool is_api = resources::is_of(row, kApiOwner);
      if (!is_api) rows.emplace(uuid, row);
      // Its DNS rows hold projects and quotas, which a configuration cannot have.
      if (!is_api || kind == &catalog::dns()) continue;
      found.insert(uuid);
      if (keep) rows.emplace(uuid, row).first->second.erase("external_ids");
    }
    facts.set({kCluster, resources::look_of(*kind)}, Seen{RowsSeen(std::move(rows), seen->lacking())});
  }
  return found.size();
}

std::vector<std::string> api_names(const Facts& facts) {
  std::vector<std::string> lines;
  for (const RowKind* kind : catalog::row_kinds())
    for (const auto& [uuid, row] : resources::rows_seen(facts, *kind)->rows()) {
      const std::string row_name = ovsdb::column(row, "name").as_string().value_or("");
      if (const std::string name = resources::api_object_name(row).value_or("");
          !name.empty() && !row_name.empty() && resources::is_of(row, kApiOwner))
        lines.push_back("In the API, " + std::string(kind->called) + ' ' + row_name + " was named `" + name +
                        "`.");
    }
  return lines;
}

}  // namespace kiln::importer
