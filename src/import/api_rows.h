#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "model/fact.h"

namespace kiln::importer {

/// Takes the rows of the network provider out of the facts. With `keep`, it removes only their marks, so that
/// they are imported like rows that were made by hand. Returns their number.
std::size_t separate_api_rows(Facts& facts, bool keep);

/// A sentence for each named object of the provider, with its name and the name of its row.
std::vector<std::string> api_names(const Facts& facts);

}  // namespace kiln::importer
