#pragma once

#include <set>

#include "serve/call.h"

namespace kiln::serve {

/// The owners of all rows that may differ because of what the call has changed.
std::set<Draft::Id> affected_owners(Call& call);

}  // namespace kiln::serve
