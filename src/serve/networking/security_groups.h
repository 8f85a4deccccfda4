#pragma once

#include <map>
#include <string>

#include "serve/networking/handlers.h"

namespace kiln::serve {

/// The id of the project's default security group. The group is created if it is missing.
std::string ensure_default_group(Call& call, const std::string& project);

/// The name of a security group's port group.
std::string port_group_name(const Call& call, const Object& group);

/// Puts a port into the port groups that filter it, and takes it out of the provider's others. `before` or
/// `after` may be null.
void add_memberships(Call& call, const Object* before, const Object* after, RowSet& rows);

/// A closed group drops the traffic of the secured ports that have no security group with drops of its own.
/// It exists while it has ports. This returns the names of the possible ones, by UUID.
std::map<Uuid, std::string> closed_groups(const Store& store);
void add_closed_group_rows(Call& call, const std::string& name, const RowPlan& earlier, RowSet& rows);

}  // namespace kiln::serve
