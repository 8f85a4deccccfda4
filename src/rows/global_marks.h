#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/uuid.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

/// Some tables have no `external_ids`. The marks of their rows are stored in the `external_ids` of NB_Global,
/// with the row's UUID after the key: `kiln-owner-UUID`. A mark is written in the same transaction as its
/// row.
///
/// All other code treats these rows as if they had the column. It is added when they are read, and translated
/// when they are written.

namespace kiln::rows {

/// The pairs of NB_Global.external_ids that are marks of rows.
ovsdb::Value only_global_marks(const ovsdb::Value& global_ids);

/// The ownership marks in NB_Global.external_ids, by row. Someone may have deleted the row since.
std::map<Uuid, std::string> global_owners(const ovsdb::Value& global_ids);

/// The rows, each with an `external_ids` that holds its marks.
ovsdb::Table with_global_marks(ovsdb::Table rows, const ovsdb::Value& global_ids);

/// Deletes the marks of one row.
ovsdb::Mutate forget_global_marks(const Uuid& row);

/// Redirects every use of the `external_ids` of `table` to NB_Global. Rows must be addressed by UUID.
ovsdb::Transaction store_marks_globally(std::string_view table, ovsdb::Transaction transaction);

}  // namespace kiln::rows
