#pragma once

#include <string>

#include "base/seams.h"
#include "ovsdb/operation.h"

/// One row orders the writes of the network provider. Each transaction of the provider requires the mark that
/// it has read, and replaces it. Any writer that replaces the mark therefore makes the provider read again.

namespace kiln::resources::api_sequence {

inline constexpr const char* kTable = "DNS";
/// The row's `external_ids`: the mark, and "NAME MILLISECONDS" of a writer that keeps losing the race.
inline constexpr const char* kMarkKey = "kiln-api-sequence";
inline constexpr const char* kWaitingKey = "kiln-api-waiting";

Uuid row_uuid();
ovsdb::Insert create(const std::string& mark);
/// With an empty `mark`, it only requires the row.
ovsdb::Wait require(const std::string& mark);
/// With `ends_turn`, it also deletes kWaitingKey.
ovsdb::Mutate replace(const std::string& mark, bool ends_turn);
/// Makes the provider pause its writes for at most so long.
ovsdb::Mutate ask_for_turn(const std::string& writer, Duration needed);

}  // namespace kiln::resources::api_sequence
