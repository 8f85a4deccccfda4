#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"

namespace kiln::importer {

/// Chooses block names for imported rows that have no usable name of their own.
class BlockNames {
 public:
  /// A name made from the row's name or identity, such as `to-lport-1000`. If `desired` already has that name
  /// below `parent`, a number is appended. `parent` is empty or ends with a slash.
  std::string choose(const Desired& desired, const RowKind& kind, const std::string& parent,
                     const ovsdb::Row& row);

 private:
  std::map<std::string, std::size_t> counts_;
};

}  // namespace kiln::importer
