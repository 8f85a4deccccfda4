#pragma once

#include <set>
#include <string>

#include "model/fact.h"
#include "model/row.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

/// `exclusive = true` on a switch or port group: unmanaged ACLs in its row are drift.

namespace kiln::resources {

/// The attribute that lists them.
inline constexpr const char* kUnmanagedAcls = "unmanaged ACLs";

bool is_exclusive(const RowSpec& spec);

/// "allow, priority 1000, to-lport, ip4"
std::string describe_acl(const ovsdb::Row& acl);

/// Describes the ACLs of a switch or port group that do not have the mark of this deployment.
std::set<std::string> unmanaged_acls(const ovsdb::Row& holder, const Facts& facts,
                                     const std::string& cluster);

/// Takes exactly those ACLs out of the row. The database deletes an ACL when no other row refers to it.
ovsdb::Mutation remove_unmanaged_acls(const ovsdb::Row& holder, const Facts& facts,
                                      const std::string& cluster);

}  // namespace kiln::resources
