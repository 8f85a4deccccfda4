#pragma once

#include <optional>
#include <string>

#include "model/row.h"
#include "network/recipes/subnet_options.h"
#include "serve/call.h"
#include "serve/networking/extra_dhcp_options.h"

/// What DHCP and router advertisements tell the hosts of a subnet.

namespace kiln::serve {

network::SubnetOptions announcements_of(Call& call, const Json& subnet);
/// For DHCP_Options.options. It keeps the options that someone has added to the subnet's row.
TextMap dhcp_options_of(Call& call, const Json& subnet);
/// For the key kKeysKey: the options that the provider sets, and that others may set when it does not.
std::optional<std::string> note_of_optional_dhcp_options(Call& call, const Json& subnet);
/// The options of a subnet with those of a port.
TextMap with_extra_options(TextMap options, const ExtraDhcpOptions& extra);
/// False if DHCP leaves out some `host_routes`, because an option has at most 255 bytes.
bool host_routes_fit(const Json& subnet);

}  // namespace kiln::serve
