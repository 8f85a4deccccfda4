#include "resources/host/host_releases.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "base/version.h"
#include "model/silence.h"
#include "resources/central/rollout.h"

namespace kiln::resources {
namespace {

constexpr const char* kLeastNetavark = "1.6";

struct TestedSystem {
  std::string_view id;
  std::string_view name;
  std::string_view newest;
  std::string_view codenames;  ///< up to the newest; a testing release has no number to compare
};
constexpr TestedSystem kTestedSystems[] = {
    {"debian", "Debian", "Debian unstable (forky)", "buster bullseye bookworm trixie forky sid"},
    {"ubuntu", "Ubuntu", "Ubuntu 24.04 (noble)", "bionic focal jammy kinetic lunar mantic noble"}};

}  // namespace

std::vector<std::string> warnings_of_untested_releases(const Desired& desired, const Facts& facts) {
  std::map<std::pair<std::string, std::string>, std::vector<HostName>>
      nodes;  // by release, and the newest tested
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    const auto* host = facts.seen<HostSeen>(node->name, HostLook{});
    if (host == nullptr || !node->stays()) continue;
    for (const TestedSystem& system : kTestedSystems)
      if (host->os_id == system.id && !host->os_codename.empty() &&
          std::ranges::count(split(system.codenames, ' '), host->os_codename) == 0)
        nodes[{fmt::format("{} {}", system.name, host->os_codename), std::string(system.newest)}].push_back(
            node->name);
    const std::string ovn = upstream_version(facts, node->name, "ovn-common");
    if (release_of(ovn) > release_of(kNewestTestedOvn))
      nodes[{"OVN " + ovn, std::string("OVN ") + kNewestTestedOvn}].push_back(node->name);
  }
  std::vector<std::string> warnings;
  warnings.reserve(nodes.size());
  for (const auto& [release, names] : nodes)
    warnings.push_back(fmt::format("kiln was not tested with {} (on {}); the newest tested release is {}",
                                   release.first, hosts_in_short(names), release.second));
  return warnings;
}

std::string why_netavark_is_too_old(const NodeSpec& node, const Facts& facts) {
  const std::string version = upstream_version(facts, node.name, "netavark");
  if (node.podman.networks.empty() || version.empty() || release_of(version) >= release_of(kLeastNetavark))
    return {};
  return fmt::format("{} has netavark {}, but containers need {} or later to use `podman.networks`",
                     node.name, version, kLeastNetavark);
}

}  // namespace kiln::resources
