#include "config/checks/check_clients.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <string_view>

#include "config/decoding/format.h"
#include "model/clients.h"

namespace kiln::config {
namespace {

void check_client_nodes(const ClientSpec& client, const Desired& desired, Diags& diags) {
  const Places& places = client.places;
  if (!places.has("node") && !places.has("nodes"))
    diags.error("missing-key", places.self, fmt::format("[clients.{}] has no `node` or `nodes`", client.name))
        .help = R"(add node = "n1", or nodes = "all")";
  if (places.has("node") && places.has("nodes"))
    diags
        .error("conflicting-settings", places.at("nodes"),
               fmt::format("[clients.{}] has both `node` and `nodes`", client.name))
        .help = "remove `node`, and list all nodes in `nodes`";
  if (client.is_on_all_nodes()) return;
  for (const std::string& name : client.nodes)
    if (!desired.nodes.contains(name))
      diags.error("unknown-reference", places.at("nodes"), fmt::format("there is no node `{}`", name)).help =
          R"(list nodes of the configuration, or write nodes = "all")";
}

/// systemd.unit(5). A template such as `agent@.service` cannot be restarted.
bool is_service_unit_name(const std::string& name) {
  constexpr std::size_t kLongest = 247;  // without ".service"
  return !name.empty() && name.size() <= kLongest && is_alphanumeric(name.substr(0, 1)) &&
         is_alphanumeric(name, ":-_.@") && !name.contains("@.") && !name.ends_with('@') &&
         (!name.contains('.') || name.ends_with(".service"));
}

void check_client_units(const ClientSpec& client, Diags& diags) {
  for (const std::string& unit : client.restart) {
    if (!is_service_unit_name(unit))
      diags
          .error("bad-value", client.places.at("restart"),
                 in_backticks(unit) + " is not the name of a systemd service")
          .help = R"(write a name such as "neutron-server.service")";
    else if (std::ranges::any_of(
                 std::initializer_list<const char*>{"ovn-", "ovs-", "ovsdb-", "openvswitch", "kiln-"},
                 [&](const char* prefix) { return unit.starts_with(prefix); }))
      diags
          .warning("suspicious-value", client.places.at("restart"),
                   in_backticks(unit) +
                       " looks like a daemon that kiln manages; it would be restarted without regard to "
                       "quorum or traffic")
          .help = "list only the units of the client itself";
  }
}

}  // namespace

void check_client_services(const Desired& desired, Diags& diags) {
  std::map<std::string, std::string> incus_by_node;
  for (const auto& [name, client] : desired.clients) {
    check_client_nodes(client, desired, diags);
    check_client_units(client, diags);
    if (!client.is_incus()) continue;
    for (const auto& [node_name, node] : desired.nodes) {
      if (!node.stays() || !runs_on(client, node)) continue;
      if (!node.auto_services && !node.has("chassis")) {
        diags
            .error("conflicting-settings", client.places.at("type"),
                   fmt::format("Incus needs ovn-controller, but node `{}` is not a chassis", node_name))
            .help = "add \"chassis\" to the node's `services`, or remove the node from this client";
        break;
      }
      if (const auto [other, is_new] = incus_by_node.emplace(node_name, name); !is_new) {
        diags
            .error("conflicting-settings", client.places.at("type"),
                   fmt::format("clients `{}` and `{}` both configure Incus on node `{}`", other->second, name,
                               node_name))
            .help = "keep the node in only one of them";
        break;
      }
    }
  }
}

}  // namespace kiln::config
