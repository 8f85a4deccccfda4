#pragma once

#include <string>

#include "serve/networking/handlers.h"

namespace kiln::serve {

/// The id of the project's default security group. The group is created if it is missing.
std::string ensure_default_group(Call& call, const std::string& project);

/// The name of a security group's port group.
std::string port_group_name(const Call& call, const Object& group);

/// Puts a port into the port groups that filter it, and takes it out of the others.
void add_memberships(Call& call, const Object* before, const Object& port, RowSet& rows);

}  // namespace kiln::serve
