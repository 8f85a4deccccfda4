#pragma once

#include <string>

#include "base/error.h"
#include "planner/restore.h"

namespace kiln::planner {

/// Like restore_rows(), for a northbound database that kiln shares with other managers. It restores only rows
/// with this cluster's ownership mark, and in them only the columns, keys and references that kiln manages.
/// It fails if that is not possible without changing a row of another manager.
Result<Restore> restore_owned_rows(const std::string& cluster, const ovsdb::Standalone& backup,
                                   const ovsdb::Tables& now);

}  // namespace kiln::planner
