#pragma once

#include <string>
#include <string_view>

#include "base/error.h"
#include "ovsdb/value.h"

namespace kiln::ovsdb {

struct DatabaseContent {
  std::string name;  ///< "OVN_Northbound"
  std::string schema_version;
  Tables tables;
};

/// Replays the file of a server, in the standalone or the clustered format of ovsdb(5). Like `ovsdb-tool`, it
/// applies every entry of a cluster's log, also one that is not known to be committed. The error says where
/// the file is damaged.
Result<DatabaseContent> read_database_file(std::string_view content);

}  // namespace kiln::ovsdb
