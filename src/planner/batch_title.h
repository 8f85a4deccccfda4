#pragma once

#include <string>
#include <vector>

#include "model/plan.h"

namespace kiln::planner {

/// "create switch web and 98 ports, delete 2 ACLs of db". `changes` are sorted by id.
std::string batch_title(const std::vector<ResourceId>& resources, const std::vector<Change>& changes);

/// True for that title, and for the one that earlier releases saved for the same batch.
bool is_batch_title(const std::string& title, const Transact& transact,
                    const std::vector<ResourceId>& resources, const std::vector<Change>& changes);

/// "98 logical-switch-port to create", one line for each kind and verb.
std::vector<std::string> batch_why(const std::vector<ResourceId>& resources,
                                   const std::vector<Change>& changes);

}  // namespace kiln::planner
