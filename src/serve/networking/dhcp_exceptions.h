#pragma once

#include <string>

#include "serve/call.h"
#include "serve/store/row_set.h"

/// The ACLs of a network's switch that let secured ports renew a lease with OVN, or use a DHCP server on the
/// physical network. A security group cannot hold them, because its ports may be on any network. Each
/// function ends the rows of the current object.

namespace kiln::serve {

/// After a change of the network or its subnets. It also deletes them with the network.
void update_dhcp_exceptions(Call& call, const std::string& network, RowSet& rows);
/// After a change of a secured port. A network of another manager loses them with its last one.
void keep_dhcp_exceptions(Call& call, const std::string& network, bool is_port_deleted, RowSet& rows);
/// For every network. Earlier releases had a wider exception in each group, and these replace it.
void add_missing_dhcp_exceptions(Call& call, RowSet& rows);

}  // namespace kiln::serve
