#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "engine/backup/backup.h"

namespace kiln::engine {

/// Loads a copy of each database of the backup, or of `only` one, into a local ovsdb-server(1), and verifies
/// that it serves the same rows. Returns the number of rows for each schema name.
Result<std::map<std::string, std::size_t>> drill(const Backup& backup, std::optional<Database> only,
                                                 const Tools& tools, const FileIo& files);

}  // namespace kiln::engine
