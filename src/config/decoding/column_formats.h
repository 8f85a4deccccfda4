#pragma once

#include <optional>
#include <string>
#include <string_view>

/// Formats that only one northbound column has.

namespace kiln::config {

/// The normal form of a MAC address that is written with colons or with hyphens.
std::optional<std::string> written_mac(std::string_view text);

/// An element of Logical_Switch_Port.port_security, or one IP address or network without a MAC.
std::optional<std::string> normal_allowed_address(std::string_view text);

/// NAT.external_port_range: one port, or two ascending ports with a hyphen between them.
bool is_port_range(std::string_view text);

}  // namespace kiln::config
