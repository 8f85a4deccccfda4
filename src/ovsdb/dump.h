#pragma once

#include <string>

#include "ovsdb/client.h"

namespace kiln::ovsdb {

struct Dump {
  std::string schema_version;
  std::string content;  ///< a standalone database file, as `ovsdb-client backup` writes it
};

/// A consistent copy of a whole database, without its ephemeral columns.
Result<Dump> dump(Client& client, const std::string& database, Duration timeout);

}  // namespace kiln::ovsdb
