#pragma once

#include <map>
#include <optional>
#include <string>

#include "base/uuid.h"
#include "model/row.h"

/// Finds unmanaged rows without a name that correspond to rows of the configuration (RowKind::identity).

namespace kiln::resources {

struct Context;

/// The rows of this kind that `[cluster] adopt` takes over, by RowSpec::key().
///
/// A row is adopted if it has no mark, is in the same parent and in no other, and has the configured values.
/// It is also adopted if only its identity is the same, provided that no other row or block has that identity
/// and that the identity is meaningful: it is unique in the database, or the row has a parent.
const std::map<std::string, Uuid>& adopted_rows(const Context& context, const RowKind& kind);

/// For a kind with RowKind::unique_identity, the row that has the spec's identity.
std::optional<Uuid> row_with_identity(const Context& context, const RowSpec& spec);

}  // namespace kiln::resources
