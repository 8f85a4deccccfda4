#pragma once

#include <string>
#include <vector>

#include "model/database.h"

/// Scripts for Transport::run.

namespace kiln::transport {

/// The command with the sockets and certificates that OVN's tools need there; `-t nb` and `-t sb` of
/// ovn-appctl(8) are the databases' servers.
std::string tool_script(std::vector<std::string> command);

inline constexpr const char* kSupportParts[] = {"versions", "state", "configuration", "journal", "logs"};
/// Prints one of these.
std::string support_script(const std::string& part);

/// Prints who has last written to the database with this word in its command, or nothing.
std::string last_writer_script(Database database, const std::string& word);

}  // namespace kiln::transport
