#include "network/prefetch.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "model/row.h"
#include "network/row.h"
#include "ovsdb/prefetch.h"

namespace kiln::network {

void prefetch_specs(std::span<const RowSpec* const> specs) {
  const auto for_each_list = [&](const auto& visit) {
    for (const RowSpec* spec : specs)
      for (const auto& [key, value] : spec->values)
        if (const auto* texts = std::get_if<std::vector<std::string>>(&value);
            texts != nullptr && !texts->empty())
          visit(texts->front());
  };
  for (const RowSpec* spec : specs) {
    __builtin_prefetch(spec);
    __builtin_prefetch(&spec->values);
  }
  for (const RowSpec* spec : specs)
    for (const auto& value : spec->values) __builtin_prefetch(&value);
  for_each_list([](const std::string& text) { __builtin_prefetch(&text); });
  for_each_list([](const std::string& text) { __builtin_prefetch(text.data()); });
}

void prefetch_at(std::span<const Row> rows, const Row& row) {
  const auto position = static_cast<std::size_t>(&row - rows.data());
  if (row.columns != nullptr) {
    ovsdb::prefetch_at(rows, position, [](const Row& each) { return each.columns; });
  } else if (position % ovsdb::kPrefetchedRows == 0) {
    std::array<const RowSpec*, ovsdb::kPrefetchedRows> specs{};
    const std::size_t count = std::min(specs.size(), rows.size() - position);
    std::ranges::transform(rows.subspan(position, count), specs.begin(), &Row::spec);
    prefetch_specs(std::span(specs).first(count));
  }
}

}  // namespace kiln::network
