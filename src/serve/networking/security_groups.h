#pragma once

#include <map>
#include <string>

#include "serve/networking/handlers.h"

namespace kiln::serve {

/// The id of the project's default security group. The group is created if it is missing.
std::string ensure_default_group(Call& call, const std::string& project);

/// The name of a security group's port group.
std::string port_group_name(const Call& call, const Object& group);

/// True for a group whose ACLs are written as those of oVirt's provider: it has no drops of its own.
bool is_like_ovirts(const Call& call, const Object& group);
/// An egress ACL counts only against the drops of its own stage. Those of oVirt's provider are before load
/// balancing.
RowValues in_stage_of(bool is_ovirts, RowValues acl);

/// Puts a port into the port groups that filter it, and takes it out of the provider's others. `before` or
/// `after` may be null.
void add_memberships(Call& call, const Object* before, const Object* after, RowSet& rows);

/// With oVirt's provider, a new port of the engine joins the default group even if it does not list it.
bool joins_default_group(const Json& port);

/// A closed group drops the traffic of the secured ports that have no security group with drops of its own.
/// It exists while it has ports. This returns the names of the possible ones, by UUID.
std::map<Uuid, std::string> closed_groups(const Store& store);
void add_closed_group_rows(Call& call, const std::string& name, const RowPlan& earlier, RowSet& rows);

}  // namespace kiln::serve
