#pragma once

#include <string>

#include "model/row.h"
#include "ovsdb/value.h"

/// Compares rows that have no name with the configuration.

namespace kiln::rows {

/// The values of RowKind::identity in one string. Different spellings of an address give the same string.
std::string identity_of(const RowSpec& spec);
std::string identity_of(const RowKind& kind, const ovsdb::Row& row);

/// True if the row has every value that the spec gives it. References to other rows are not compared.
bool has_values_of(const RowSpec& spec, const ovsdb::Row& row);

}  // namespace kiln::rows
