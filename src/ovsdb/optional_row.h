#pragma once

#include <variant>

#include "ovsdb/operation.h"

/// A write may miss its row if it names the UUID in two conditions. The server ignores the repetition, and a
/// saved plan keeps it.

namespace kiln::ovsdb {

inline void make_row_optional(Operation& operation) {
  Where* where = nullptr;
  if (auto* const update = std::get_if<Update>(&operation)) where = &update->where;
  if (auto* const mutate = std::get_if<Mutate>(&operation)) where = &mutate->where;
  if (where != nullptr && where->size() == 1 && where->front().column == "_uuid")
    where->push_back(where->front());
}

inline bool is_row_optional(const Where& where) {
  return where.size() == 2 && where.front() == where.back();
}

}  // namespace kiln::ovsdb
