#include "resources/rows/adoption.h"

#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "base/uuid.h"
#include "model/fact.h"
#include "model/row.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/rows/owned.h"
#include "rows/identity.h"

namespace kiln::resources {
namespace {

struct AdoptedRows {
  std::map<std::string, Uuid> by_key;
};

struct IdentityIndex {
  std::map<std::string, Uuid> rows;
};

/// The blocks without a row and the rows without a mark that share one parent and one identity.
struct AdoptionGroup {
  std::vector<const RowSpec*> specs;
  std::list<Uuid> rows;
};

std::map<std::pair<Uuid, std::string>, AdoptionGroup> adoption_groups(const Context& context,
                                                                      const RowKind& kind,
                                                                      const RowsSeen& seen) {
  const OwnedRows& owned = rows_in(context, kind);
  std::map<std::pair<Uuid, std::string>, AdoptionGroup> groups;
  for (const auto& [key, spec] : context.desired.rows_of(kind)) {
    if (owned.wanted().contains(key)) continue;
    const RowSpec* on = kind.parent != nullptr ? context.desired.find(kind.parent(), spec.parent) : nullptr;
    const std::optional<Uuid> parent = on != nullptr ? row_of(context, *on) : Uuid{};
    if (parent) groups[{*parent, rows::identity_of(spec)}].specs.push_back(&spec);
  }
  if (groups.empty()) return groups;
  for (const auto& [uuid, row] : seen.rows()) {
    const std::vector<Uuid> holders = kind.parent != nullptr ? owned.holders_of(uuid) : std::vector{Uuid{}};
    if (!is_adoptable(row, context.desired.cluster.adopt_api) || holders.size() != 1) continue;
    const auto group = groups.find({holders.front(), rows::identity_of(kind, row)});
    if (group != groups.end()) group->second.rows.push_back(uuid);
  }
  return groups;
}

AdoptedRows find_adopted_rows(const Context& context, const RowKind& kind) {
  AdoptedRows adopted;
  const RowsSeen* seen = rows_seen(context.facts, kind);
  if (!context.desired.cluster.adopt || seen == nullptr || kind.identity.empty()) return adopted;
  for (auto& [identity, group] : adoption_groups(context, kind, *seen)) {
    const bool is_unambiguous =
        group.specs.size() == 1 && group.rows.size() == 1 && (kind.parent != nullptr || kind.unique_identity);
    // Import numbers equal rows in the order of their UUIDs, so each gets its own block back.
    std::ranges::sort(group.specs, [](const RowSpec* left, const RowSpec* right) {
      return natural_less(left->name, right->name);
    });
    for (const RowSpec* spec : group.specs) {
      const auto row = std::ranges::find_if(group.rows, [&](const Uuid& uuid) {
        return is_unambiguous || rows::has_values_of(*spec, seen->rows().at(uuid));
      });
      if (row == group.rows.end()) continue;
      adopted.by_key.emplace(spec->key(), *row);
      group.rows.erase(row);
    }
  }
  return adopted;
}

}  // namespace

const std::map<std::string, Uuid>& adopted_rows(const Context& context, const RowKind& kind) {
  return context.cached<AdoptedRows>([&] { return find_adopted_rows(context, kind); }, kind.name)->by_key;
}

std::optional<Uuid> row_with_identity(const Context& context, const RowSpec& spec) {
  const RowKind& kind = *spec.kind;
  const auto make_index = [&] {
    IdentityIndex index;
    if (const RowsSeen* seen = rows_seen(context.facts, kind))
      for (const auto& [uuid, row] : seen->rows()) index.rows.emplace(rows::identity_of(kind, row), uuid);
    return index;
  };
  const auto index = context.cached<IdentityIndex>(make_index, kind.name);
  const auto found = index->rows.find(rows::identity_of(spec));
  return found == index->rows.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace kiln::resources
