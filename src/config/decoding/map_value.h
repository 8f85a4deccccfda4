#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "config/syntax/value.h"
#include "model/field.h"
#include "model/row.h"

/// OVN's maps hold only strings, and some of those strings have a syntax of their own. These functions
/// convert what a user would write to that syntax.

namespace kiln::config {

/// True for the `options` of a DHCP option set. Its values can also be integers, booleans and arrays.
bool has_typed_values(const Field& map);

/// The string that OVN needs for the entry `key` of this map, or nothing if the value has the wrong TOML
/// type. A string that is already in OVN's syntax is returned unchanged. The content is not validated.
std::optional<std::string> map_value_text(const Field& map, std::string_view key, const Value& value);

/// The whole key of `203.0.113.11 = "x"`, or "" if the entry is not written with dots.
std::string unquoted_key(const Entry& entry);

/// Quotes `options.hostname` of a switch port that has `dhcpv4-options`. OVN reads that key only for DHCP, so
/// other ports keep it as written.
void quote_host_name(RowSpec& port);

/// The TOML types that the entry of a map with typed values can have, for messages.
std::string_view typed_value_wanted(std::string_view key);

}  // namespace kiln::config
