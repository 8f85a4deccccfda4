#include "config/checks/check_podman.h"

#include <fmt/format.h>

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "config/decoding/format.h"

namespace kiln::config {
namespace {

bool is_podman_name(std::string_view name) {
  constexpr std::size_t kLongest = 200;  // leaves room in a file name
  return !name.empty() && name.size() <= kLongest && is_alphanumeric(name.substr(0, 1)) &&
         is_alphanumeric(name, "_.-");
}

/// podman's default network, and the modes of `--network`.
bool is_reserved_by_podman(const std::string& name) {
  return std::set<std::string>{"bridge", "container", "default", "host",    "none",
                               "ns",     "pasta",     "podman",  "private", "slirp4netns"}
      .contains(name);
}

void check_podman_network(const std::string& name, const Span& place, Diags& diags) {
  if (!is_podman_name(name))
    diags
        .error("bad-name", place,
               fmt::format("{} cannot be the name of a podman network", in_backticks(name)))
        .help =
        "rename the switch with `moved`; podman takes ASCII letters and digits, and then also `_`, `.` and "
        "`-`";
  else if (is_reserved_by_podman(name))
    diags.error("reserved-name", place, fmt::format("`--network {}` has another meaning in podman", name))
        .help = "rename the switch with `moved`";
}

}  // namespace

void check_podman(const Desired& desired, Diags& diags) {
  std::set<std::pair<Span, std::string>> checked;  // [defaults.node] gives many nodes the same list
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    if (node->podman.networks.empty()) continue;
    const Span& place = node->podman.places.at("networks");
    for (const std::string& name : node->podman.networks)
      if (checked.emplace(place, name).second) check_podman_network(name, place, diags);
    if (node->auto_services || node->has("chassis")) continue;
    Diag& diag =
        diags.error("node-without-chassis", place,
                    fmt::format("node `{}` has podman networks, but does not run `chassis`", node->name));
    diag.notes.push_back({.text = "its services are set here", .span = node->places.at("services")});
    diag.help = R"(add "chassis" and "switch" to its services, or give it `podman.networks = []`)";
  }
}

}  // namespace kiln::config
