#pragma once

#include <string_view>
#include <vector>

#include "model/fact.h"

namespace kiln::transport {

/// The entries in whole lines that a daemon wrote to its log file or its console. A line without a time
/// continues the entry before it, and is dropped if there is none.
std::vector<LogEntry> parse_log_lines(std::string_view lines);

}  // namespace kiln::transport
