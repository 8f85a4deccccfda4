#pragma once

#include "model/row.h"
#include "ovsdb/value.h"

/// Logical_Switch_Port.port_security follows from the keys `port-security`, `addresses` and
/// `allowed-addresses`.

namespace kiln::catalog {

ovsdb::Value port_security(const RowSpec& port);

/// Sets `allowed-addresses` to the part of the column that the port's `addresses` do not explain.
void recover_allowed_addresses(const ovsdb::Value& column, RowSpec& port);

}  // namespace kiln::catalog
