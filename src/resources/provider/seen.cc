#include <algorithm>
#include <string>
#include <vector>

#include "base/text.h"
#include "resources/provider/provider.h"

namespace kiln::resources {

bool runs_provider(const Desired& desired, const Placement& placement, const HostName& node) {
  const auto spec = desired.nodes.find(node);
  const auto lists = [&](const std::string& name) {
    return std::ranges::count(desired.provider.nodes, name) > 0;
  };
  return spec != desired.nodes.end() && spec->second.stays() && !placement.centrals.empty() &&
         (lists(node) || (lists(kCentralNodes) && placement.has(node, "central")));
}

ProviderLook provider_look(const ProviderSpec& provider, const NodeSpec& node) {
  const auto listens = [&](const std::string& address) {
    return std::ranges::count(provider.listen, address) > 0;
  };
  std::string address = node.address;
  if (provider.places.has("listen") && !listens(address) &&
      !listens(address.contains(':') ? "::" : "0.0.0.0"))
    address = listens("::") ? "::1" : listens("0.0.0.0") ? "127.0.0.1" : provider.listen.front();
  return {.address = address, .port = provider.port, .program = provider.program};
}

std::optional<ProviderSeen> provider_on(const Facts& facts, const HostName& node, const ProviderLook& look) {
  const auto* answer = facts.seen<TextSeen>(node, look);
  if (answer == nullptr) return std::nullopt;
  ProviderSeen seen;
  for (const std::string& line : split(answer->text, '\n')) {
    const std::string first = line.substr(0, line.find(' '));
    const std::string rest(trim(std::string_view(line).substr(first.size())));
    if (first == "loaded")
      seen.is_loaded = true;
    else if (first == "status")
      seen.status = rest;
    else if (!rest.empty())
      seen.digests[rest] = first == "wrong" ? "" : first;
  }
  return seen;
}

}  // namespace kiln::resources
