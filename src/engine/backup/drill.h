#pragma once

#include "engine/backup/backup.h"

namespace kiln::engine {

/// Has an ovsdb-server(1) of this machine serve a copy of one database of the backup, and reads it back: how
/// many rows it has, all of them as in the file.
Result<std::size_t> drill(const Backup& backup, const BackedUp& copy, const Tools& tools,
                          const FileIo& files);

}  // namespace kiln::engine
