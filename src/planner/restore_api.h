#pragma once

#include <string>

#include "base/error.h"
#include "planner/restore.h"

namespace kiln::planner {

/// Like restore_owned_rows(), but also for the rows of the network provider, and for the references to them.
Result<Restore> restore_owned_and_api_rows(const std::string& cluster, const ovsdb::Standalone& backup,
                                           const ovsdb::Tables& now);

}  // namespace kiln::planner
