#include <fmt/format.h>

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/diag.h"
#include "config/checks/check.h"
#include "config/checks/first_use.h"
#include "model/bgp.h"
#include "model/spec.h"

// Bonds and physnets of bridges, and the options of ovn-controller.

namespace kiln::config {
namespace {

void check_bond(const BridgeSpec& bridge, Diags& diags) {
  const Places& places = bridge.places;
  if (!places.has("bond")) return;
  if (!places.has("bond.interfaces"))
    diags
        .error("missing-key", places.at("bond"),
               fmt::format("the bond of bridge `{}` has no `interfaces`", bridge.name))
        .help = R"(add interfaces = ["eth1", "eth2"])";
  if (!bridge.port.empty())
    diags.error("bad-value", places.at("port"), "a bridge cannot have both `port` and `bond`").help =
        "remove `port`, and list the interface in `bond.interfaces`";
  if (bridge.bond.mode == "balance-tcp" && bridge.bond.lacp == "off")
    diags.error("bad-value", places.at("bond.mode"), "a bond in mode `balance-tcp` requires LACP").help =
        R"(add lacp = "active", and enable LACP on the physical switch)";
}

void check_physnet(const NodeSpec& node, const BridgeSpec& bridge, FirstUse& physnets, Diags& diags) {
  if (bridge.physnet.empty()) return;
  const Span& place = bridge.places.at("physnet");
  if (bridge.physnet.starts_with(kBgpPrefix))
    diags
        .error("reserved-name", place,
               fmt::format("physnets that start with `{}` are reserved for BGP", kBgpPrefix))
        .help = "choose another name";
  if (const auto* first = physnets.claim(bridge.physnet, bridge.name, place))
    report_twice(diags, "bad-value", place,
                 fmt::format("physnet `{}` is mapped to bridges `{}` and `{}` of node `{}`", bridge.physnet,
                             first->by, bridge.name, node.name),
                 *first)
        .help = "map each physnet to one bridge of a node";
}

/// What to write instead of a key that kiln sets itself, or "" if the key is free.
std::string_view instead_of_option(const std::string& key) {
  static const std::map<std::string_view, std::string_view> kManaged{
      {"dynamic-routing-port-mapping", "use `bgp`"},
      {"ovn-bridge", "remove it: the integration bridge is always br-int"},
      {"ovn-bridge-datapath-type", "set the node's `datapath`"},
      {"ovn-bridge-mappings", "set `physnet` on the bridge"},
      {"ovn-encap-ip", "set `encap.ip`"},
      {"ovn-encap-ip-default", "set `encap.ip` and `encap.ips`"},
      {"ovn-encap-type", "set `encap.types`"},
      {"ovn-remote", "remove it; for external central nodes, set `central-ips` in [cluster]"},
      {"ovn-remote-probe-interval", "set `inactivity-probe-ms` in [central]"},
      {"system-id", "remove it: the system-id is the node's name"}};
  if (key.starts_with("kiln-")) return "remove it: keys that start with `kiln-` are reserved";
  const auto found = kManaged.find(key);
  return found == kManaged.end() ? "" : found->second;
}

void check_controller_options(const NodeSpec& node, Diags& diags) {
  for (const auto& [key, value] : node.controller_options) {
    const Span& place = node.places.at("controller-options." + key);
    if (const std::string_view instead = instead_of_option(key); !instead.empty())
      diags
          .error("reserved-name", place,
                 fmt::format("kiln manages `{}` itself, so it cannot be in `controller-options`", key))
          .help = instead;
    else if (key.contains(','))
      diags
          .error("bad-name", place, fmt::format("the key `{}` in `controller-options` contains a comma", key))
          .help = "write one key for each option";
    else if (key == "ovn-cms-options" && value.contains("card-serial-number="))
      diags.error("bad-value", place, "kiln manages `card-serial-number` in `ovn-cms-options` itself").help =
          "remove it: kiln reads the number from the card";
  }
}

}  // namespace

void check_host_network(const Desired& desired, Diags& diags) {
  Diags found;
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    check_controller_options(*node, found);
    FirstUse physnets;
    for (const BridgeSpec* bridge : in_file_order(node->bridges)) {
      check_bond(*bridge, found);
      check_physnet(*node, *bridge, physnets, found);
    }
  }
  // A mistake in [defaults.node] is found once for each node.
  std::set<std::pair<Span, std::string>> reported;
  for (const Diag& diag : found.all())
    if (reported.emplace(diag.span, diag.slug).second) diags.add(diag);
}

}  // namespace kiln::config
