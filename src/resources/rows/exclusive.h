#pragma once

#include <map>
#include <set>
#include <string>

#include "base/uuid.h"
#include "model/fact.h"
#include "model/row.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

/// `exclusive = true` on a switch or port group: unmanaged ACLs in its row are drift.

namespace kiln::resources {

struct Context;

/// The attribute that lists them.
inline constexpr const char* kUnmanagedAcls = "unmanaged ACLs";

bool is_exclusive(const RowSpec& spec);

/// The description of each ACL, by UUID.
using UnmanagedAcls = std::map<Uuid, std::string>;

/// The ACLs in the row of this switch or port group that this deployment neither manages nor adopts.
UnmanagedAcls unmanaged_acls(const Context& context, const RowSpec& spec, const ovsdb::Row& holder);

std::set<std::string> descriptions_of(const UnmanagedAcls& acls);

/// Takes exactly those ACLs out of the row. The database deletes an ACL when no other row refers to it.
ovsdb::Mutation remove_unmanaged_acls(const UnmanagedAcls& acls);

}  // namespace kiln::resources
