#pragma once

#include <optional>
#include <string>

#include "serve/call.h"
#include "serve/store/row_set.h"

/// The ACLs of a network's switch that let secured ports renew a lease with OVN, or use a DHCP server on the
/// physical network. A security group cannot hold them, because its ports may be on any network.

namespace kiln::serve {

/// It is not an object, but its rows have a mark like those of one.
Draft::Id dhcp_exceptions_owner(const std::string& network);
/// The inverse, or nothing for another owner.
std::optional<std::string> network_of_dhcp_exceptions(const Draft::Id& owner);

bool has_dhcp_exceptions(const Store& store, const std::string& network);
void add_dhcp_exception_rows(Call& call, const std::string& network, RowSet& rows);

}  // namespace kiln::serve
