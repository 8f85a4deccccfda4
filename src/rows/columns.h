#pragma once

#include <optional>

#include "model/fact.h"
#include "model/row.h"
#include "model/state.h"

/// From keys of the file to columns and back.

namespace kiln::rows {

/// What the key's column is to hold.
ovsdb::Value column_value(const RowKey& key, const RowSpec& row);
/// What a column holds, so that it compares equal however others spelled it; nothing where a number is not
/// there, and for a map (map_keys.h).
std::optional<AttributeValue> column_attribute(const RowKey& key, const ovsdb::Value& value);
/// Rows of other kinds that the key names.
std::vector<std::string> names_in(const RowValue& value);
/// The first column that the file uses and the schema of these rows does not have, in a sentence; or "".
std::string missing_column(const RowSpec& row, const RowsSeen& rows);
/// The same of a column that the file has no key for; "" if it is empty.
std::string text_of(const ovsdb::Value& value);

}  // namespace kiln::rows
