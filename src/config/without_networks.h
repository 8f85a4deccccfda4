#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "config/syntax/value.h"

namespace kiln::config {

/// The TOML text without the tables of logical networks, workloads and checks. It is found by lines, without
/// parsing. Nothing if the text has a multi-line string, in which a line may look like a header.
std::optional<std::string> without_networks(std::string_view text);

/// The same for any text, however invalid, and with empty lines in place of those tables. Other lines keep
/// their numbers.
std::string blank_networks(std::string_view text);

/// Removes the same tables from a parsed configuration, and the keys of other tables that belong to them.
void drop_networks(Value& root);

}  // namespace kiln::config
