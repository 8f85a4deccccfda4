#pragma once

#include <string>
#include <vector>

#include "model/look.h"
#include "model/spec.h"

/// The daemons and clients that hold a certificate on a node.

namespace kiln::resources {

/// As daemons_with_certificate() names daemons: those of [clients] on the node.
std::vector<std::string> clients_on(const Desired& desired, const HostName& node);
/// Who may have a certificate there by the file: both of them.
std::vector<std::string> certified_on(const Desired& desired, const HostName& node);

/// There only of one that is somebody else's (LinkCertificate).
FileLook origin_look(const std::string& daemon);

}  // namespace kiln::resources
