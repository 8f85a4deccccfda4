#pragma once

#include <string>
#include <vector>

#include "model/row.h"
#include "network/former_keys.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

/// The record of renames in the northbound database (network::kMovedFromKey).

namespace kiln::resources {

struct Context;

/// The former keys of rows, from `moved` and from the records. It is valid as long as `context` is.
network::FormerKeys former_keys(const Context& context);

/// The mutations that record `from` as a former key of the row. There are none for a row that only follows
/// its parent or its name, because a revert finds it in the same way.
std::vector<ovsdb::Mutation> record_rename(const RowSpec& spec, const ovsdb::Row& row,
                                           const std::string& from);

}  // namespace kiln::resources
