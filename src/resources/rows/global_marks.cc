#include "resources/rows/global_marks.h"

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/seams.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "model/action.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/state.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/nb/roster.h"
#include "resources/nb/rows.h"
#include "resources/removal.h"
#include "resources/resource.h"
#include "resources/rows/owned.h"
#include "rows/global_marks.h"

namespace kiln::resources {
namespace {

Removal stale_mark(const RowKind& kind, const std::string& key, const Uuid& row) {
  return {.id = {.kind = kind.name, .name = key + '#' + row.text()},
          .host = kCluster,
          .probes = {{.host = kCluster, .look = look_of(kind)}},
          .needs = {{.resource = listener_id(Database::northbound),
                     .reason = "the northbound database must exist first"}},
          .title = "remove the ownership mark of a deleted " + std::string(kind.called),
          .actions = {Transact{.database = Database::northbound,
                               .transaction = {rows::forget_global_marks(row)}}},
          .pool = kRows};
}

}  // namespace

void add_global_marks_look(std::set<Look>& looks) {
  for (const RowKind* kind : catalog::row_kinds())
    if (!kind->has_external_ids && looks.contains(look_of(*kind))) looks.insert(roster_look());
}

void attach_global_marks(Facts& facts) {
  for (const RowKind* kind : catalog::row_kinds()) {
    const RowsSeen* seen = kind->has_external_ids ? nullptr : rows_seen(facts, *kind);
    if (seen == nullptr || seen->rows().empty()) continue;
    const Probe probe{.host = kCluster, .look = look_of(*kind)};
    if (auto why = facts.cause(kCluster, roster_look()))
      facts.set(probe, Unknown{std::move(*why)});
    else if (const ovsdb::Value* ids = global_ids(facts))
      facts.set(probe, Seen(RowsSeen(rows::with_global_marks(seen->rows(), *ids), seen->lacking())));
  }
}

void add_stale_marks(const Context& context, const RowKind& kind, Resources& resources) {
  const RowsSeen* seen = rows_seen(context.facts, kind);
  const ovsdb::Value* ids = global_ids(context.facts);
  if (seen == nullptr || ids == nullptr) return;
  for (const auto& [row, mark] : rows::global_owners(*ids)) {
    const std::optional<ResourceId> id = read_owner_mark(context.desired.cluster.name, mark);
    if (!id || id->kind != kind.name || seen->rows().contains(row)) continue;
    // A row that is recreated under the same UUID replaces its marks.
    const RowSpec* spec = context.desired.find(kind, id->name);
    if (spec == nullptr || uuid_of(context, *spec) != row)
      resources.push_back(make_removal(stale_mark(kind, id->name, row)));
  }
}

}  // namespace kiln::resources
