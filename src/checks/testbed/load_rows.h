#pragma once

#include <string>
#include <vector>

#include "base/error.h"
#include "engine/checking/live_rows.h"
#include "engine/engine.h"
#include "health/rejected_rows.h"
#include "model/spec.h"
#include "ovsdb/client.h"
#include "ovsdb/value.h"
#include "sandbox/sandbox.h"

/// Puts logical networks into a sandbox's northbound database.

namespace kiln::checks {

/// Applies the configuration with the same planner and engine as `kiln apply`. Returns the rows that could
/// not be written.
Result<std::vector<health::RejectedRow>> apply_rows(const Desired& desired, const sandbox::Sandbox& sandbox);

using engine::LiveRows;

/// The rows that a sandbox should have after copy_rows() and apply_rows(), without starting one. Either
/// argument may be null. They lack what ovn-northd allocates, and may have columns that its release lacks.
Result<ovsdb::Tables> expected_rows(const LiveRows* live, const Desired* applied);

/// True if they differ at most in columns with default values, and in what the daemons report.
bool have_same_rows(const ovsdb::Tables& one, const ovsdb::Tables& other);

/// Copies the rows with their UUIDs. Fails if they use a table or column that the sandbox's OVN lacks.
Result<> copy_rows(const LiveRows& live, ovsdb::Client& northbound, const std::string& version);

}  // namespace kiln::checks
