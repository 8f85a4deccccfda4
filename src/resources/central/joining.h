#pragma once

#include <string>

#include "resources/central/membership.h"
#include "resources/context.h"

namespace kiln::resources {

/// Why no node can join the cluster of `database` in this run, or an empty string. A join needs all members,
/// and a run starts only the stopped members that stay. Uses `addresses`, `servers` and `unknown` of
/// `members`.
std::string why_none_may_join(const Context& context, Database database, const Membership& members);

/// True if so many of the members that are due to leave are stopped that the others cannot form a majority.
bool lacks_leaving_members(const Context& context, Database database, const Membership& members);

}  // namespace kiln::resources
