#pragma once

#include "planner/restore.h"

namespace kiln::planner {

/// Like restore_rows(), but only for the rows of the network provider, and for the references to them.
Restore restore_api_rows(const ovsdb::Standalone& backup, const ovsdb::Tables& now);

}  // namespace kiln::planner
