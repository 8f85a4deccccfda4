#pragma once

#include <string>

#include "model/database.h"
#include "resources/central/membership.h"

namespace kiln::resources {

/// Part of why a database is not made.
inline constexpr const char* kMadeBefore = "this deployment already has one";

/// Why no first member of the database may be made, though no node of the file holds one, or "": something
/// tells that the deployment has it elsewhere, or had it. That is a chassis which was told of databases of
/// this deployment, a roster, or what this machine's journal says of nodes that are no longer in the file. An
/// authority, certificates and options tell nothing: a bring-up that was killed leaves
/// them. Whoever starts the run may say that a new one is meant (Desired::new_database).
std::string why_not_made_anew(const Context& context, Database database);

/// A warning that the plan starts the deployment again on hosts that had its databases and no longer have its
/// marks, or "".
std::string warning_of_reinstalled_hosts(const Context& context);
/// What tells so; and what to do then.
std::string trace_of(const Context& context, Database database);
inline constexpr const char* kPutBack =
    "add the nodes that hold the database back to the configuration (an included file may be missing); if "
    "the old deployment is gone for good, for example because its hosts were reinstalled, run `kiln apply "
    "--new-database`";

}  // namespace kiln::resources
