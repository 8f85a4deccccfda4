#include "transport/vif_script.h"

#include <algorithm>
#include <string>
#include <vector>

#include "base/quote.h"
#include "base/text.h"
#include "model/veth.h"
#include "transport/shell.h"

namespace kiln::transport {
namespace {

/// The script is one group, so that the shell has read all of it before it does anything.
std::string vif_script(const std::string& call) {
  return std::string("{\n") + shell::vif + call + "\nexit\n}\n";
}

std::string containers_script(const std::string& call) {
  return vif_script(std::string(shell::environment) + shell::tools + shell::containers + "set -eu\n" + call);
}

}  // namespace

std::string plug_script(const std::string& link, const std::vector<std::string>& settings) {
  return vif_script("plug_interface" + quote_words({link}) + quote_words(settings));
}

std::string unplug_script(const std::string& link) {
  return vif_script("unplug_interface" + quote_words({link}));
}

std::string connect_container_script(const ContainerLink& container) {
  return containers_script(
      "connect_container" +
      quote_words({container.link, container.netns, container.inner, container.port, container.quoted_port,
                   container.mac, join(container.addresses, " "), std::to_string(container.mtu),
                   std::to_string(std::max(container.mtu, kDefaultVethMtu)),
                   join(container.commands, "\n")}) +
      quote_words(container.settings));
}

std::string disconnect_container_script(const std::string& link) {
  return containers_script("disconnect_container" + quote_words({link}));
}

std::string sweep_containers_script() {
  return containers_script("sweep_containers");
}

}  // namespace kiln::transport
