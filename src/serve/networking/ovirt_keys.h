#pragma once

#include <string>
#include <vector>

#include "serve/networking/handlers.h"

namespace kiln::serve {

/// With `compat = "ovirt"`, also writes an object's attributes where oVirt's provider reads them, so that it
/// can take the database back.
void add_ovirt_keys(Call& call, Type type, const Object& object, RowSet& rows);

/// The addresses and ranges in `exclude_ips` of the network's switch, as they are written.
std::vector<std::string> exclude_ips_of(const Store& store, const Object& network);

}  // namespace kiln::serve
