#pragma once

#include <string>
#include <vector>

namespace kiln::transport {

/// Replaces the target in `ovn-appctl -t nb` or `-t sb` with the control socket of that database server.
/// `directory` holds the sockets; if it is empty, they are where a node has them.
std::vector<std::string> with_control_sockets(std::vector<std::string> command, const std::string& directory);

}  // namespace kiln::transport
