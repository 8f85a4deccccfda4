#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace kiln::config {

/// The TOML text without the tables of logical networks, workloads and checks. It is found by lines, without
/// parsing. Nothing if the text has a multi-line string, in which a line may look like a header.
std::optional<std::string> without_networks(std::string_view text);

}  // namespace kiln::config
