#include "ovsdb/prefetch.h"

#include <span>
#include <string>
#include <variant>

#include "ovsdb/value.h"

namespace kiln::ovsdb {
namespace {

void prefetch_text(const Atom& atom) {
  if (const auto* text = std::get_if<std::string>(&atom)) __builtin_prefetch(text->data());
}

}  // namespace

/// Each pass reads only what the one before has requested. The first element of a value stands for all.
void prefetch_rows(std::span<const Row* const> rows) {
  const auto for_each_column = [&](const auto& visit) {
    for (const Row* row : rows)
      for (const auto& [name, value] : *row) visit(value);
  };
  for (const Row* row : rows) __builtin_prefetch(row);
  for_each_column([](const Value& value) { __builtin_prefetch(&value); });
  for_each_column([](const Value& value) {
    if (!value.is_map())
      __builtin_prefetch(value.atoms().data());
    else if (!value.pairs().empty())
      __builtin_prefetch(&value.pairs().begin()->second);
  });
  for_each_column([](const Value& value) {
    if (value.empty()) return;
    prefetch_text(value.is_map() ? value.pairs().begin()->second : value.atoms().front());
  });
}

}  // namespace kiln::ovsdb
