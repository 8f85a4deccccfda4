#pragma once

#include <string>

#include "base/diag.h"
#include "model/database.h"

/// The address on which the database servers accept clients. All members share one Connection row, so one
/// address must work on every central node.

namespace kiln::resources {

struct Context;

/// Whether the southbound listener has the chassis role. The two use different spellings of one address,
/// because Open vSwitch 3.1 applies a role only to a remote that it regards as new.
enum class ListenerRole { none, chassis };

/// The target of the Connection row (ovsdb(7)). It is the IPv6 wildcard, which also accepts IPv4, unless a
/// central node cannot accept IPv4 that way and all central nodes have IPv4 addresses.
std::string listen_target(const Context& context, Database database, ListenerRole role = ListenerRole::none);

/// Reports central nodes that no single target can serve.
void check_listen_address(const Context& context, Diags& diags);

}  // namespace kiln::resources
