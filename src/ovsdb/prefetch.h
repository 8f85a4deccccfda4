#pragma once

#include <array>
#include <cstddef>
#include <span>

#include "ovsdb/value.h"

/// Rows lie all over the heap, and each consists of many blocks. A loop over a large table therefore spends
/// most of its time waiting for memory. Requesting several rows before reading one lets these waits overlap.

namespace kiln::ovsdb {

inline constexpr std::size_t kPrefetchedRows = 16;

/// Loads the rows with their values into the processor's cache.
void prefetch_rows(std::span<const Row* const> rows);

/// Call this for each position of a loop over `items`. It prefetches the next rows whenever the last ones are
/// used up.
template <typename Items, typename RowOf>
void prefetch_at(const Items& items, std::size_t position, const RowOf& row_of) {
  if (position % kPrefetchedRows != 0) return;
  std::array<const Row*, kPrefetchedRows> rows{};
  std::size_t count = 0;
  for (const auto& item : std::span(items).subspan(position)) {
    if (count == rows.size()) break;
    rows.at(count++) = row_of(item);
  }
  prefetch_rows(std::span(rows).first(count));
}

}  // namespace kiln::ovsdb
