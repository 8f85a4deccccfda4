#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "model/fact.h"
#include "model/state.h"
#include "network/model.h"
#include "network/ports.h"
#include "ovsdb/operation.h"

/// What all that writes rows with a mark of kiln's has in common.

namespace kiln::resources {

/// The pool of steps that the planner may merge into batches (planner::kRowsPool).
inline constexpr const char* kRows = "rows";

struct Context;
using network::kAllocatedKey;
using network::kKeptMacKey;

/// The one look at all rows of a kind.
const RowsLook& look_of(const RowKind& kind);
inline const RowsLook& switches_look() {
  return look_of(catalog::logical_switch());
}
inline const RowsLook& switch_ports_look() {
  return look_of(catalog::logical_switch_port());
}
/// The rows that were seen by it; null if they are not known or the database is not there.
const RowsSeen* rows_seen(const Facts& facts, const RowKind& kind);
/// Null if `rows` is, or if it lacks the row.
inline const ovsdb::Row* find_row(const RowsSeen* rows, const Uuid& uuid) {
  if (rows == nullptr) return nullptr;
  const auto found = rows->rows().find(uuid);
  return found == rows->rows().end() ? nullptr : &found->second;
}

/// All northbound rows that were read. The facts must outlive the result.
rows::Overlay northbound_rows(const Facts& facts);
/// The model of those rows, built once for each context.
const network::Model& live_model(const Context& context);

/// Rows that hold a mark of this cluster and kind, by the name in the mark.
std::map<std::string, Uuid> owned_names(const RowsSeen& rows, const std::string& cluster,
                                        const std::string& kind);

/// True if the row has no mark, or one of the network provider and `of_api` is set.
bool is_adoptable(const ovsdb::Row& row, bool of_api);
/// Whether it has a mark of this cluster, of whatever resource.
bool is_of(const ovsdb::Row& row, const std::string& cluster);
/// What an attribute was before the change; "" if it was not there.
std::string was(const Change& change, const std::string& path);
/// Marks a row that was nobody's, or had the mark that the change names; whoever has marked it since keeps
/// it.
std::vector<ovsdb::Mutation> set_mark(const Change& change, const std::string& mark);

/// Why a row whose block is gone stays all the same, or "": it holds external_ids:kiln-protect = "true".
std::string protection(const ovsdb::Row& row);
/// external_ids of a new row. `keys`: which of its maps' keys are kiln's, or "".
ovsdb::Value marked(const std::string& mark, bool protect, const std::string& keys = {},
                    const network::Allocation& allocation = {});
/// The mutations that set a key of external_ids, or remove it if `value` is empty.
std::vector<ovsdb::Mutation> set_record(const char* key, std::string_view value);
/// The mutations that set or lift the protection of a row.
std::vector<ovsdb::Mutation> set_protection(bool protect);

/// ovn-nb(5), NB_Global.options.
inline RowsLook global_options_look() {
  return {Database::northbound, "NB_Global", {"options"}};
}

}  // namespace kiln::resources
