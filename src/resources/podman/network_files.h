#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/error.h"
#include "model/spec.h"
#include "network/model.h"

/// The two files of a podman network: podman's definition, and the ports for the plug-in.

namespace kiln::resources {

struct ContainerRoute {
  std::string to;   ///< "0.0.0.0/0"
  std::string via;  ///< "" for a network on the link
  bool operator==(const ContainerRoute&) const = default;
};

struct ContainerPort {
  std::string refusal;  ///< why no container can use the port; the other members are then empty
  std::string name;     ///< in OVN
  std::string mac;
  std::vector<std::string> addresses;  ///< with their prefix lengths
  std::vector<ContainerRoute> routes;
  int mtu = 0;
  std::vector<std::string> dns_servers;
  std::vector<std::string> search_domains;
  bool operator==(const ContainerPort&) const = default;
};
/// By the port's name in the table of its switch.
using ContainerPorts = std::map<std::string, ContainerPort>;

/// `model` is that of a configuration.
ContainerPorts container_ports(const network::Model& model, const RowSpec& on);

std::string ports_file_text(const ContainerPorts& ports);
Result<ContainerPorts> read_ports_file(const std::string& text);

/// The file that `podman network create` would write. `mark` becomes a label.
std::string podman_network_text(const std::string& network, const std::string& mark);

}  // namespace kiln::resources
