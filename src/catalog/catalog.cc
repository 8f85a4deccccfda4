#include "catalog/catalog.h"

#include <algorithm>

#include "base/assert.h"

namespace kiln::catalog {
namespace {

std::vector<RowSpec> fresh_below(const RowKind* parent) {
  std::vector<RowSpec> rows;
  for (const RowKind* kind : row_kinds()) {
    if ((kind->parent ? &kind->parent() : nullptr) != parent) continue;
    RowSpec& row = rows.emplace_back(*kind);
    for (RowSpec& below : fresh_below(kind)) row.blocks.push_back({.fresh = std::move(below)});
  }
  return rows;
}

RowSpec* find_fresh(RowSpec& row, const RowKind& kind) {
  if (row.kind == &kind) return &row;
  for (RowSpec::Blocks& blocks : row.blocks)
    if (RowSpec* below = find_fresh(blocks.fresh, kind)) return below;
  return nullptr;
}

RowSpec* find_fresh(std::vector<RowSpec>& rows, const RowKind& kind) {
  for (RowSpec& row : rows)
    if (RowSpec* found = find_fresh(row, kind)) return found;
  return nullptr;
}

}  // namespace

const std::vector<const RowKind*>& row_kinds() {
#define KILN_ADDRESS_OF_ROW_KIND(kind) &kind(),
  static const std::vector<const RowKind*> kKinds{KILN_ROW_KINDS(KILN_ADDRESS_OF_ROW_KIND)};
#undef KILN_ADDRESS_OF_ROW_KIND
  return kKinds;
}

const RowKind* find_row_kind(std::string_view name) {
  const auto found = std::ranges::find(row_kinds(), name, [](const RowKind* kind) { return kind->name; });
  return found == row_kinds().end() ? nullptr : *found;
}

std::vector<const RowKind*> kinds_in(const RowKind& parent) {
  std::vector<const RowKind*> kinds;
  for (const RowKind* kind : row_kinds())
    if (kind->parent && &kind->parent() == &parent) kinds.push_back(kind);
  return kinds;
}

bool is_acl(const RowKind& kind) {
  return &kind == &acl() || &kind == &switch_acl();
}

const std::vector<const RowKind*>& kinds_with_match() {
  static const std::vector<const RowKind*> kKinds{&acl(), &switch_acl(), &qos(), &router_policy()};
  return kKinds;
}

std::string path_of(const RowKind& kind) {
  return (kind.parent ? path_of(kind.parent()) + '.' : "") + std::string(kind.block.name);
}

std::vector<RowSpec> fresh_rows() {
  return fresh_below(nullptr);
}

RowSpec& fresh_in(std::vector<RowSpec>& rows, const RowKind& kind) {
  RowSpec* found = find_fresh(rows, kind);
  KILN_ASSERT(found != nullptr);
  return *found;
}

}  // namespace kiln::catalog
