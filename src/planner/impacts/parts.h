#pragma once

#include <string>
#include <vector>

#include "model/finding.h"
#include "ovsdb/value.h"
#include "resources/context.h"

/// What the files that find the impacts of a plan share.

namespace kiln::planner {

/// Adds the impact "`start` 2 `several`", unless there are no names.
void add_impact(std::vector<Impact>& impacts, const std::string& start, const char* one, const char* several,
                std::vector<std::string> names);

/// "ls1-vm1 on n1" for a live switch port that a host is plugged into; otherwise "". Without the southbound
/// database, the column `up` decides, and the chassis is left out.
std::string bound_port_text(const resources::Context& context, const ovsdb::Row& port);

}  // namespace kiln::planner
