#pragma once

#include <map>
#include <memory>
#include <string>

#include "resources/resource.h"

/// One engine for all kinds of rows of the northbound: what src/catalog/ says of a kind becomes resources.

namespace kiln::resources {

struct Context;

/// Adds those of the file, and what carries a mark of the kind and is no longer in it.
void make_rows(const Context& context, const RowKind& kind, Resources& resources);

/// Whose rows are: those with a mark of this deployment, as the file has them by now.
using KeysOfRows = std::map<Uuid, ResourceId>;
/// `key`: that in its mark. `below`: of kinds that stand in its block.
std::unique_ptr<const Resource> unwanted_row(const Context& context, const RowKind& kind,
                                             const std::string& key, const Uuid& row,
                                             const KeysOfRows& below);

/// Takes the row from every parent that has it.
ovsdb::Transaction take_from_parents(const Context& context, const RowKind& kind, const Uuid& row);

}  // namespace kiln::resources
