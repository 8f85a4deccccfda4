#pragma once

#include "config/sugar/subnet_options.h"
#include "model/row.h"
#include "serve/call.h"

/// What DHCP and router advertisements tell the hosts of a subnet.

namespace kiln::serve {

config::SubnetOptions announcements_of(Call& call, const Json& subnet);
/// For DHCP_Options.options.
TextMap dhcp_options_of(Call& call, const Json& subnet);
/// The `extra_dhcp_opts` of one IP version, in OVN's syntax. As in Neutron, those that OVN cannot send are
/// left out.
TextMap extra_dhcp_options_of(const Json& port, bool v6);

}  // namespace kiln::serve
