#include "resources/host/holders.h"

#include <utility>

#include "model/certified.h"
#include "model/clients.h"
#include "resources/paths.h"

namespace kiln::resources {

std::vector<std::string> clients_on(const Desired& desired, const HostName& node) {
  std::vector<std::string> names;
  for (const auto& [name, client] : desired.clients)
    if (desired.nodes.contains(node) && runs_on(client, desired.nodes.at(node)) &&
        desired.nodes.at(node).stays())
      names.push_back(kClientPrefix + name);
  return names;
}

std::vector<std::string> certified_on(const Desired& desired, const HostName& node) {
  std::vector<std::string> names = daemons_with_certificate();
  for (std::string& client : clients_on(desired, node)) names.push_back(std::move(client));
  return names;
}

FileLook origin_look(const std::string& daemon) {
  return {certificate_directory(daemon) + "/from"};
}

}  // namespace kiln::resources
