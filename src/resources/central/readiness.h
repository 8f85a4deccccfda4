#pragma once

#include <string>
#include <vector>

#include "model/readiness.h"

/// What people are told of the gate before a conversion; rollout.h decides.

namespace kiln::resources {

struct Context;

/// Of every node, in the order of the file; empty unless the databases wait for one before they are
/// converted.
std::vector<Readiness> readiness(const Context& context);

/// Who is not at the newest version of the release that it leaves, and what a node will meet that the run
/// leaves behind.
std::vector<std::string> warnings_of_upgrade(const Context& context);

}  // namespace kiln::resources
