#pragma once

#include <string>
#include <vector>

#include "model/row.h"
#include "model/state.h"
#include "ovsdb/operation.h"

/// Keys of the maps in a row, each an attribute: "other_config:mcast_snoop". Into most maps others write,
/// too. So the row has a note of which keys are kiln's (external_ids, kKeysKey): what leaves the file leaves
/// the row, and nothing else does.

namespace kiln::rows {

/// Those that the file has.
State wanted_keys(const RowSpec& spec);
/// Those in the row that are kiln's: of the file, noted, or in a map where nobody else writes.
State seen_keys(const RowSpec& spec, const ovsdb::Row& row);

/// False for a column that kiln leaves as it is: its key is RowKey::opt_in, is not set, and is not in the
/// note.
bool manages(const RowKey& key, const RowSpec& spec, const ovsdb::Row& row);

/// What the note is to be: "" where there is nothing to note.
std::string wanted_note(const RowSpec& spec);
std::string seen_note(const ovsdb::Row& row);
/// The keys are as wanted and the note is not: somebody had set one before, or has changed the note.
bool only_note_differs(const RowSpec& spec, const ovsdb::Row& row);

/// The mutations for what of this has changed: each key alone, and the note with them.
std::vector<ovsdb::Mutation> change_keys(const RowSpec& spec, const Change& change);

}  // namespace kiln::rows
