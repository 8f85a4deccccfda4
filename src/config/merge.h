#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "base/diag.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// The position of each key in the tables that were merged into, by the path of the table.
using MergeIndex = std::map<std::vector<std::string>, std::map<std::string, std::size_t>>;

/// Adds the tables of another file to the tree. What is in both is an error that shows both places.
/// Pass the same `index` for all files of a tree, so that each call costs only as much as its file.
void merge(Value& into, Value&& from, MergeIndex& index, Diags& diags);

}  // namespace kiln::config
