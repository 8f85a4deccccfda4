#pragma once

#include "serve/networking/handlers.h"

namespace kiln::serve {

void add_port_rows(Call& call, const Object* before, const Object* after, RowSet& rows);

/// Sets the options of a port's own row, and deletes those that the provider sets only on other ports.
void set_port_options(const Object& port, const TextMap& options, RowSet& rows);

}  // namespace kiln::serve
