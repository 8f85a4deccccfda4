#pragma once

#include <string>
#include <vector>

#include "model/finding.h"
#include "model/row.h"
#include "ovsdb/value.h"

namespace kiln::network {

struct AuditedRow {
  std::string table;
  Uuid uuid;
  std::string name;    ///< in the database, or ""
  std::string label;   ///< Row::label()
  std::string holder;  ///< "router `edge`", or ""
  TextMap ids;         ///< the keys of `external_ids` that OpenStack and Kubernetes write
};

/// One cause, with the rows that it affects.
struct AuditedCause : Finding {
  std::vector<AuditedRow> rows;
};

struct Audit {
  std::string source = {};  ///< a path or a remote
  std::string schema_version = {};
  std::size_t rows = 0;
  std::vector<AuditedCause> findings = {};  ///< errors first, then by slug

  std::size_t count(Health severity) const;
};

/// Runs every rule on all managed and unmanaged rows of a northbound database.
Audit audit(const ovsdb::Tables& tables);

}  // namespace kiln::network
