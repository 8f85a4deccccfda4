#pragma once

#include <string>

#include "serve/networking/handlers.h"

namespace kiln::serve {

/// The name of the router port behind a port. oVirt's provider uses the same.
inline std::string router_port_name(const std::string& port) {
  return "lrp" + port;
}

void add_port_rows(Call& call, const Object* before, const Object* after, RowSet& rows);

}  // namespace kiln::serve
