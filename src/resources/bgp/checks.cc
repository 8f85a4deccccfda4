#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "base/version.h"
#include "resources/bgp/bgp.h"
#include "resources/bgp/seen.h"
#include "resources/central/rollout.h"
#include "resources/context.h"
#include "resources/host/apt.h"

// What only the hosts can tell against `bgp`.

namespace kiln::resources {
namespace {

bool is_before(const std::string& version, const char* other) {
  return !version.empty() && version_numbers(version) < version_numbers(other);
}

void refuse_bgp(const NodeSpec& node, const char* key, std::string why, std::string help, Diags& diags) {
  diags.error("bgp-not-possible", node.bgp.places.at(key), std::move(why)).help = std::move(help);
}

void check_versions(const NodeSpec& node, const Context& context, Diags& diags) {
  const std::string ovn = upstream_version(context.facts, node.name, "ovn-host");
  if (is_before(ovn, "25.03"))
    refuse_bgp(node, "interfaces", node.name + " has OVN " + ovn + ", but BGP needs 25.03 or later",
               upgrade_advice("OVN", "ovn", context.desired.packages.ovn, "25.03", "bgp"), diags);
  const std::string package = bgp_package(node, context.facts);
  const std::string version = upstream_version(context.facts, node.name, package);
  if (const char* least = package == "frr" ? "8.4" : "2.0.12"; is_before(version, least))
    refuse_bgp(node, "daemon",
               fmt::format("{} has {} {}, but kiln needs {} or later", node.name, package, version, least),
               "upgrade " + package + " on " + node.name, diags);
  for (const auto& [name, other] : context.desired.nodes)
    if (is_before(ovn, "26.03") && name != node.name && other.bgp.is_on() && other.bgp.vrf == node.bgp.vrf)
      return refuse_bgp(node, "vrf",
                        fmt::format("{} and {} both use table {}; OVN {} also uses this number as the "
                                    "router's tunnel key, which must be unique",
                                    node.name, name, *node.bgp.vrf, ovn),
                        "give each node a different `vrf`", diags);
}

void check_table(const NodeSpec& node, const VrfSeen& seen, const Facts& facts, Diags& diags) {
  if (!seen.possible)
    refuse_bgp(node, "interfaces", "the kernel of " + node.name + " has no vrf module",
               "install the kernel's extra modules (linux-modules-extra on Ubuntu)", diags);
  const std::string table = std::to_string(*node.bgp.vrf);
  const auto user = std::ranges::find(seen.tables, table, [](const auto& vrf) { return vrf.second; });
  // What is left in the table of a VRF that was deleted is kiln's own.
  const auto* script = facts.seen<FileSeen>(node.name, FileLook{kBgpLinksPath});
  const bool was_kilns = script && script->content.contains("links_up " + table + ' ');
  if (user == seen.tables.end() ? seen.is_used && !was_kilns : user->first != kVrf)
    refuse_bgp(node, "vrf",
               fmt::format("routing table {} on {} is in use by {}", table, node.name,
                           user == seen.tables.end() ? "routes or a rule" : "VRF " + user->first),
               "set `vrf` to an unused table number", diags);
}

void check_peer_asns(const NodeSpec& node, std::int64_t own, Diags& diags) {
  for (const auto& [interface, link] : node.bgp.links)
    for (const BgpPeerSpec& peer : link.peers)
      if (peer.asn == own)
        diags
            .error("bgp-not-possible", peer.places.at("asn"),
                   fmt::format("{} gets AS {} from `asn-range`, but its peer {} has that number", node.name,
                               own, peer.address))
            .help = "give the node its own `asn`";
}

void check_asns(const Context& context, Diags& diags) {
  const auto recorded = recorded_asns(context.facts);
  const auto numbers = asns_of(context.desired, context.facts);
  std::vector<std::string> idle;
  for (const auto& [name, number] : recorded)
    if (!numbers.contains(name) || numbers.at(name) != number)
      idle.push_back(fmt::format("{} holds {}", name, number));
  const std::string free =
      "if a node no longer uses BGP, free its AS number with `ovn-nbctl remove NB_Global . external_ids "
      "kiln-asn-NODE`";
  for (const NodeSpec* node : bgp_nodes(context.desired)) {
    if (node->bgp.daemon != "none" && !numbers.contains(node->name))
      refuse_bgp(*node, "asn-range",
                 "`asn-range` has no number left for " + node->name +
                     (idle.empty() ? "" : "; unused: " + join(idle, ", ")),
                 "widen the range, or " + free, diags);
    if (numbers.contains(node->name)) check_peer_asns(*node, numbers.at(node->name), diags);
    for (const auto& [name, number] : recorded)
      if (node->bgp.asn == number && name != node->name)
        refuse_bgp(*node, "asn", fmt::format("AS {} is already assigned to {}", number, name),
                   "choose a different number, or " + free, diags);
  }
}

}  // namespace

std::string use_of_link(const Facts& facts, const NodeSpec& node, const LinkSeen& link) {
  if (!link.addresses.empty()) return "the address " + link.addresses.front();
  const auto seen = vrf_on(facts, node);
  return seen && seen->default_links.contains(link.name) ? "a default route" : "";
}

std::string why_no_rbac(const Desired& desired, const std::vector<HostName>& centrals, const Facts& facts) {
  if (bgp_nodes(desired).empty()) return "";
  for (const HostName& name : centrals)
    if (const std::string ovn = upstream_version(facts, name, "ovn-central");
        ovn == "25.03.0" || ovn == "25.03.1" || ovn == "25.09.0")
      return "RBAC in OVN " + ovn + " on " + name +
             " prevents a chassis from writing the routes that it learns through BGP";
  return "";
}

void check_bgp_hosts(const Context& context, Diags& diags) {
  const CentralSpec& central = context.desired.central;
  if (central.rbac && !central.rbac_where_possible)
    if (std::string why = why_no_rbac(context.desired, context.placement.centrals, context.facts);
        !why.empty())
      diags.error("bgp-not-possible", central.places.at("rbac"), std::move(why)).help =
          "set `rbac = \"auto\"` until OVN is upgraded to 25.03.2, 25.09.1 or later";
  for (const NodeSpec* node : bgp_nodes(context.desired)) {
    if (context.options.scope.excludes(node->name)) continue;
    check_versions(*node, context, diags);
    if (const auto seen = vrf_on(context.facts, *node)) check_table(*node, *seen, context.facts, diags);
  }
  check_asns(context, diags);
}

bool uses_rbac(const Context& context) {
  return *context.cached<bool>(
      [&] {
        return context.desired.central.rbac &&
               why_no_rbac(context.desired, context.placement.centrals, context.facts).empty();
      },
      "rbac");
}

}  // namespace kiln::resources
