#pragma once

#include <string>

#include "resources/context.h"

namespace kiln::resources {

/// Why the resource cannot be changed now: it needs a database to be written, or its daemon to be told of
/// one, and the database has lost its majority or has no leader. "" if it can.
std::string why_no_quorum(const Context& context, const ResourceId& id);

/// Whether the configuration removes the last central node, as `kiln destroy` does.
bool databases_end(const Context& context);

/// Whether the change removes something from a host while the databases are being removed too. Their members
/// stop one by one and the quorum never returns, so such a change must not wait for it.
bool is_part_of_teardown(const Context& context, const Change& change);

}  // namespace kiln::resources
