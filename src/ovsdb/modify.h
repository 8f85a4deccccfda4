#pragma once

#include "ovsdb/client.h"

namespace kiln::ovsdb {

/// Applies the `modify` of an update2 (ovsdb-server(7), 4.1.14). A column that has its default then is left
/// out, as a server leaves it out of a whole row.
void modify(Row& row, const Row& difference, const std::map<std::string, ColumnSchema>& columns);

}  // namespace kiln::ovsdb
