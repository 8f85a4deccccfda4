#pragma once

#include "serve/networking/handlers.h"

/// DNS integration. OVN answers the queries of a network's ports for the names of its ports.

namespace kiln::serve {

Outcome<> check_dns_domain(const Revision& object);
Outcome<> check_dns_name(Call& call, const Object& network, const Revision& port);
void add_dns_rows(Call& call, const Object& port, const Object& network, RowSet& rows);

}  // namespace kiln::serve
