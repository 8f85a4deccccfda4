#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/backup/backup.h"
#include "engine/observer.h"
#include "engine/session.h"

namespace kiln::engine {

/// A backup under the folder `under` of every database whose last servers the plan stops, before anything is
/// done; with [safety] left-databases = "pull", of every one that a member leaves. A database that nobody
/// serves any more has nothing to copy but its files, which the plan puts aside. Refused if one that is
/// served could not be copied. What a conversion drops is told.
std::optional<Refusal> back_up_what_ends(const Plan& plan, const Desired& desired, const std::string& under,
                                         Session& session, Observer& observer);

/// What the databases that the plan converts lose by that, while it is still there: a sentence for each table
/// and column that the next schema does not have and the backup has rows with.
std::vector<std::string> dropped_by_schemas(const Plan& plan, const Backup& backup, Seams& seams,
                                            const Limits& limits, const FileIo& files);

}  // namespace kiln::engine
