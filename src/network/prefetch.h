#pragma once

#include <span>

#include "model/row.h"
#include "network/row.h"

namespace kiln::network {

/// Loads the rows with their values into the processor's cache, as ovsdb::prefetch_rows() does.
void prefetch_specs(std::span<const RowSpec* const> specs);

/// Call this for each `row` in a loop over many `rows`. It prefetches the next ones whenever the last ones
/// are used up.
void prefetch_at(std::span<const Row> rows, const Row& row);

}  // namespace kiln::network
