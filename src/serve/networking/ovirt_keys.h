#pragma once

#include "serve/networking/handlers.h"

namespace kiln::serve {

/// With `compat = "ovirt"`, also writes an object's attributes where oVirt's provider reads them, so that it
/// can take the database back.
void add_ovirt_keys(Call& call, Type type, const Object& object, RowSet& rows);

}  // namespace kiln::serve
