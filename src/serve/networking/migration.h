#pragma once

#include <string>

#include "ovsdb/value.h"
#include "serve/call.h"

/// Live migration. While `options:requested-chassis` lists several chassis, each binds the port, and OVN
/// delivers its packets to all of them (ovn-nb(5)). The port is down once the first, the source, has released
/// it.

namespace kiln::serve {

/// The option for a port that is bound to `host`. `row` is the port's current row, or null.
std::string requested_chassis(const ovsdb::Row* row, const std::string& host);

/// Binds each port whose source has released it to its destination alone.
Outcome<Answer> finish_migrations(Draft draft);

}  // namespace kiln::serve
