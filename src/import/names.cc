#include "import/names.h"

#include <cctype>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "model/field.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "rows/columns.h"

namespace kiln::importer {
namespace {

std::string describing_text(const RowKind& kind, const ovsdb::Row& row) {
  for (const char* const name : {kind.name_column, kind.label_column})
    if (std::string text = rows::text_of(column(row, name)); !text.empty()) return text;
  std::vector<std::string> parts;
  for (const std::string_view name : kind.identity) {
    const RowKey& key = *kind.find_key(name);
    const ovsdb::Value& value = column(row, key.column);
    const bool is_free_text =
        key.field.format == Format::text && key.field.choices.empty() && value.as_string();
    if (const TextMap map = rows::map_in(value); !map.empty())
      parts.push_back(map.begin()->first);
    else if (!is_free_text)
      parts.push_back(rows::text_of(value));
  }
  std::erase(parts, "");
  return parts.empty() ? kind.name : join(parts, "-");
}

}  // namespace

std::string BlockNames::choose(const Desired& desired, const RowKind& kind, const std::string& parent,
                               const ovsdb::Row& row) {
  constexpr std::size_t kLongestStem = 55;
  std::string stem = describing_text(kind, row).substr(0, kLongestStem);
  for (char& letter : stem)
    if (std::isalnum(static_cast<unsigned char>(letter)) == 0 && letter != '.' &&
        (letter != '-' || &letter == stem.data()))
      letter = '_';
  std::size_t& count = counts_[kind.name + ('/' + parent) + stem];
  while (true) {
    std::string name = ++count == 1 ? stem : stem + '-' + std::to_string(count);
    if (desired.find(kind, parent + name) == nullptr) return name;
  }
}

}  // namespace kiln::importer
