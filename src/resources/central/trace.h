#pragma once

#include <string>

#include "model/database.h"
#include "resources/central/membership.h"

namespace kiln::resources {

/// Part of why a database is not made.
inline constexpr const char* kMadeBefore = "this deployment had one before";

/// Why no first member of the database may be made, though no node of the file holds one, or "": something
/// tells that the deployment has it elsewhere, or had it. That is a chassis which was told of databases of
/// this deployment, a roster, or what this machine's journal says of nodes that are no longer in the file. An
/// authority, certificates and options tell nothing: a bring-up that was killed leaves
/// them. Whoever starts the run may say that a new one is meant (Desired::new_database).
std::string why_not_made_anew(const Context& context, Database database);

/// A warning that the plan starts the deployment again on hosts that had its databases and no longer have its
/// marks, or "".
std::string warning_of_reinstalled_hosts(const Context& context);
/// The `ovn-remote` of a chassis that this deployment has pointed to its own databases, or "".
std::string own_remote_of(const Context& context, const HostName& node);
/// What tells so; and what to do then.
std::string trace_of(const Context& context, Database database);
inline constexpr const char* kPutBack =
    "if a node that holds the database is missing from the configuration, add it back (an included file may "
    "be missing). If the database files are lost, so are all rows that the configuration does not have: run "
    "`kiln restore` with a backup. Without a backup, run `kiln apply --new-database`";

}  // namespace kiln::resources
