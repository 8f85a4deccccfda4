#pragma once

#include "config/sugar/subnet_options.h"
#include "model/row.h"
#include "serve/call.h"
#include "serve/store/row_set.h"

/// What DHCP and router advertisements tell the hosts of a subnet.

namespace kiln::serve {

config::SubnetOptions announcements_of(Call& call, const Json& subnet);
/// For DHCP_Options.options.
TextMap dhcp_options_of(Call& call, const Json& subnet);
/// The `extra_dhcp_opts` of one IP version, in OVN's syntax. As in Neutron, those that OVN cannot send are
/// left out.
TextMap extra_dhcp_options_of(const Json& port, bool v6);

/// Lets the secured ports of a subnet renew their leases with OVN's server.
void allow_dhcp_renewals(Call& call, const Object& subnet, RowSet& rows);
/// Lets the secured ports of a network use a DHCP server on its physical network, unless OVN serves them.
void allow_physical_dhcp(Call& call, const Object& network, const Uuid& localnet, RowSet& rows);
/// Recomputes that exception, which depends on the network's subnets.
void touch_physical_network(Call& call, const std::string& id);

}  // namespace kiln::serve
