#pragma once

#include <set>

#include "model/fact.h"
#include "model/look.h"
#include "model/row.h"
#include "resources/resource.h"

/// The resources' side of rows/global_marks.h: rows whose table has no `external_ids`.

namespace kiln::resources {

struct Context;

/// Adds the query for NB_Global if one of these queries reads such a table.
void add_global_marks_look(std::set<Look>& looks);

/// Gives the rows of such tables their marks. The rows become unknown if the marks could not be read.
void attach_global_marks(Facts& facts);

/// Adds a resource to delete for each mark of this kind whose row someone has deleted.
void add_stale_marks(const Context& context, const RowKind& kind, Resources& resources);

}  // namespace kiln::resources
