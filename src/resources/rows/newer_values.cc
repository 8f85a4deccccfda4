#include "resources/rows/newer_values.h"

#include <algorithm>
#include <map>
#include <string>
#include <variant>

#include "catalog/catalog.h"
#include "model/fact.h"
#include "model/row.h"
#include "resources/context.h"
#include "resources/nb/rows.h"

namespace kiln::resources {
namespace {

struct LackingReleases {
  std::map<std::string, std::string>
      schema_versions;  ///< The version of the live schema, by lacking release.
};

LackingReleases find_lacking_releases(const Facts& facts) {
  LackingReleases found;
  for (const RowKind* kind : catalog::row_kinds()) {
    const RowsSeen* seen = rows_seen(facts, *kind);
    if (seen == nullptr) continue;
    for (const RowKey& key : kind->keys)
      if (std::ranges::count(seen->lacking().columns, key.column) > 0)
        found.schema_versions.emplace(key.since, seen->lacking().schema_version);
  }
  return found;
}

bool uses_value(const RowValue& value, const std::string& wanted) {
  if (const auto* map = std::get_if<TextMap>(&value)) return map->contains(wanted);
  return value == RowValue(wanted);
}

}  // namespace

std::string newer_value_in(const Context& context, const RowSpec& spec) {
  for (const RowKey& key : spec.kind->keys)
    for (const NewerValue& newer : key.newer_values) {
      const std::string value(newer.value);
      if (!uses_value(spec.at(key), value)) continue;
      const auto lacking =
          context.cached<LackingReleases>([&] { return find_lacking_releases(context.facts); });
      if (const auto found = lacking->schema_versions.find(newer.since);
          found != lacking->schema_versions.end())
        return std::string(spec.kind->table) + '.' + key.column + " does not accept `" + value +
               "` in schema " + found->second + " of OVN_Northbound; it was added in OVN " + newer.since;
    }
  return "";
}

}  // namespace kiln::resources
