#pragma once

#include <string>
#include <vector>

#include "render/document/document.h"
#include "render/style.h"
#include "survey/status.h"

namespace kiln::render {

/// The findings of a status, and a table for each part of the deployment. Unless `all` is set, long lists are
/// shortened. `figures` follow the findings.
Document status_document(const survey::Status& status, bool all, const std::vector<Section>& figures = {});
/// Only the tables.
std::vector<Section> status_tables(const survey::Status& status, bool all);

/// The last line has the verdict. Without `verbose`, a large fleet is summarised (summary.h).
std::string status_text(const survey::Status& status, const Style& style, bool verbose = false);

/// The heading of a database's table: "schema 7.11.0, leader n1, 3 members".
std::string database_summary(const survey::DatabaseClusterStatus& database);
/// "up", "unreachable", "not configured" or "maintenance".
Table::Cell node_state(const survey::NodeStatus& node);
/// What a finding is about, for people. It may be empty.
std::string subject_text(const Finding& finding);

}  // namespace kiln::render
