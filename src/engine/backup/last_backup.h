#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/backup/backup.h"
#include "engine/observer.h"
#include "engine/session.h"

namespace kiln::engine {

/// A backup under the folder `under` of every database whose last servers the plan stops, before anything is
/// done; with [safety] left-databases = "pull", of every one that a member leaves. A database without a
/// quorum is copied from its newest file. A failure refuses the plan, unless the database has no quorum and
/// the plan keeps its files. Reports the data that a conversion drops.
std::optional<Refusal> back_up_what_ends(const Plan& plan, const Desired& desired, const std::string& under,
                                         Session& session, Observer& observer);

/// Refuses a plan that purges a database of which no backup is possible. It keeps no copy, so it can run
/// before the confirmation. Warns if only archived files are left.
std::optional<Refusal> check_purge(const Plan& plan, const Desired& desired, Session& session,
                                   Observer& observer);

/// The holder whose file has the most recent rows. An error if a file cannot be inspected.
Result<HostName> find_newest_file(Database database, const std::vector<HostName>& holders, Seams& seams,
                                  const Limits& limits);

/// What the databases that the plan converts lose by that, while it is still there: a sentence for each table
/// and column that the next schema does not have and the backup has rows with.
std::vector<std::string> dropped_by_schemas(const Plan& plan, const Backup& backup, Seams& seams,
                                            const Limits& limits, const FileIo& files);

}  // namespace kiln::engine
