#pragma once

#include <optional>

#include "model/fact.h"
#include "model/row.h"
#include "model/state.h"

/// From keys of the file to columns and back.

namespace kiln::rows {

/// What the key's column is to hold.
ovsdb::Value column_value(const RowKey& key, const RowSpec& row);
/// The value of the column where the server has omitted it. Not every column may be empty.
ovsdb::Value omitted_value(const RowKey& key);
/// What a column holds, so that it compares equal however others spelled it; nothing where a number is not
/// there, and for a map (map_keys.h).
std::optional<AttributeValue> column_attribute(const RowKey& key, const ovsdb::Value& value);
/// The value for RowKind::label_column: that of the column's key if it is set, otherwise the row's key.
std::string label_of(const RowSpec& row);
/// The pairs of a map column, with integers as decimal text.
TextMap map_in(const ovsdb::Value& value);
/// The inverse, for the column of this key.
ovsdb::Value map_column(const RowKey& key, const TextMap& map);
/// Rows of other kinds that the key names.
std::vector<std::string> names_in(const RowValue& value);
/// True if the schema has no table for these rows.
bool lacks_table(const RowsSeen& rows);
/// The table or first column that the row needs and the schema of these rows lacks, in a sentence; or "".
std::string missing_column(const RowSpec& row, const RowsSeen& rows);
/// The same of a column that the file has no key for; "" if it is empty.
std::string text_of(const ovsdb::Value& value);

}  // namespace kiln::rows
