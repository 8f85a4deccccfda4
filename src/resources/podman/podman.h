#pragma once

#include <string>

#include "model/id.h"

/// Names that the resource `podman/NODE` and the netavark plug-in share.

namespace kiln::resources {

inline constexpr const char* kPodmanKind = "podman";
/// Holds NETWORK.json with the ports of each network.
inline constexpr const char* kPodmanPortsDirectory = "/etc/kiln/podman";
/// Keys in the external_ids of a container's Interface row: the container's id, and its podman network.
inline constexpr const char* kContainerKey = "kiln-container";
inline constexpr const char* kContainerNetworkKey = "kiln-network";

inline ResourceId podman_id(const HostName& node) {
  return {kPodmanKind, node};
}
inline std::string podman_ports_path(const std::string& network) {
  return std::string(kPodmanPortsDirectory) + '/' + network + ".json";
}

}  // namespace kiln::resources
