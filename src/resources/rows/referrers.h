#pragma once

#include <string>
#include <vector>

#include "base/uuid.h"
#include "model/row.h"
#include "resources/resource.h"

/// The rows that still refer to a row that is to be deleted.

namespace kiln::resources {

struct Context;

/// Names an unmanaged row that prevents the deletion, or returns an empty string. The database refuses to
/// break a strong reference. It would remove a weak one, which changes the row of another manager; that
/// counts only in a database that kiln does not run.
std::string why_referenced(const Context& context, const RowKind& kind, const Uuid& row);

/// Names an unmanaged row that requires this one under its current name, or returns an empty string.
std::string why_named(const Context& context, const RowKind& kind, const Uuid& row);

/// The managed rows that must first drop their strong reference, or the name (RowKey::requires_named).
std::vector<Need> strong_referrers(const Context& context, const RowKind& kind, const Uuid& row);

/// The rows of the configuration that `spec` requires by their name in OVN.
std::vector<Need> named_rows(const Context& context, const RowSpec& spec);

}  // namespace kiln::resources
