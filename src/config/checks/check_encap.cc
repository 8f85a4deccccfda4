#include "config/checks/check_encap.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/version.h"
#include "catalog/catalog.h"
#include "config/checks/doubts.h"
#include "model/row.h"
#include "model/spec.h"

namespace kiln::config {
namespace {

// ovn-northd allocates tunnel keys from 1. In VXLAN mode a datapath has 12 bits and a unicast port has 11.
constexpr std::size_t kMostVxlanDatapaths = 4095;
constexpr std::size_t kMostVxlanPorts = 2047;

bool offers_encap(const NodeSpec& node, std::string_view type) {
  return std::ranges::find(node.encap.types, type) != node.encap.types.end();
}

bool names_release_before(const Desired& desired, std::string_view release) {
  return !desired.packages.ovn.empty() && version_numbers(desired.packages.ovn) < version_numbers(release);
}

void refuse_with_vxlan(const NodeSpec& cause, const Span& span, std::string message, const char* other_fix,
                       Diags& diags) {
  Diag& diag = diags.error("vxlan-limit", span, std::move(message));
  diag.notes.push_back(
      {.text = fmt::format("node `{}` lists `vxlan`, which limits the whole deployment", cause.name),
       .span = cause.places.at("encap.types")});
  diag.help = fmt::format("use only `geneve` on every node, or {}", other_fix);
}

void check_vxlan_ports(const Desired& desired, const RowKind& kind, const RowKind& port_kind,
                       const NodeSpec& cause, Diags& diags) {
  for (const auto& [name, row] : desired.rows_of(kind)) {
    const std::size_t ports = desired.rows_in(row, port_kind).size();
    if (ports <= kMostVxlanPorts) continue;
    refuse_with_vxlan(cause, row.places.self,
                      fmt::format("{} `{}` has {} ports; with VXLAN, OVN supports at most {}", kind.one, name,
                                  ports, kMostVxlanPorts),
                      "define fewer ports", diags);
  }
}

void check_vxlan_limits(const Desired& desired, const NodeSpec& cause, Diags& diags) {
  const std::size_t datapaths =
      desired.rows_of(catalog::logical_switch()).size() + desired.rows_of(catalog::logical_router()).size();
  if (datapaths > kMostVxlanDatapaths)
    refuse_with_vxlan(
        cause, desired.cluster.places.self,
        fmt::format("the deployment has {} switches and routers; with VXLAN, OVN supports at most {}",
                    datapaths, kMostVxlanDatapaths),
        "define fewer switches and routers", diags);
  check_vxlan_ports(desired, catalog::logical_switch(), catalog::logical_switch_port(), cause, diags);
  check_vxlan_ports(desired, catalog::logical_router(), catalog::logical_router_port(), cause, diags);
  if (!names_release_before(desired, "26.03")) return;
  for (const auto& [name, node] : desired.nodes)
    if (node.bgp.is_on() && std::cmp_greater(node.bgp.vrf.value_or(0), kMostVxlanDatapaths))
      refuse_with_vxlan(
          cause, node.bgp.places.at("vrf"),
          fmt::format("before OVN 26.03 the `vrf` of node `{}` is a tunnel key; with VXLAN it can "
                      "be at most {}",
                      name, kMostVxlanDatapaths),
          "remove `vrf`", diags);
}

}  // namespace

void check_vxlan(const Desired& desired, Diags& diags) {
  std::vector<const NodeSpec*> chassis = desired.nodes_in_file_order();
  std::erase_if(chassis, [](const NodeSpec* node) { return !node->stays_chassis(); });
  const auto cause =
      std::ranges::find_if(chassis, [](const NodeSpec* node) { return offers_encap(*node, "vxlan"); });
  if (cause == chassis.end()) return;
  Diags exceeded;
  check_vxlan_limits(desired, **cause, exceeded);
  add_doubts(desired.safety, exceeded, diags);
  // A chassis outside this configuration may need VXLAN.
  const bool has_others = desired.has_external_databases() || !desired.firewall.chassis.empty();
  if (!exceeded.empty() || has_others ||
      !std::ranges::all_of(chassis, [](const NodeSpec* node) { return offers_encap(*node, "geneve"); }))
    return;
  Diag& diag = diags.warning("vxlan-unused", (*cause)->places.at("encap.types"),
                             fmt::format("node `{}` lists `vxlan`, but every chassis has `geneve`, which OVN "
                                         "prefers whatever the order",
                                         (*cause)->name));
  diag.notes.push_back(
      {.text = fmt::format("`vxlan` still limits the whole deployment to {} switches and routers "
                           "of {} ports each",
                           kMostVxlanDatapaths, kMostVxlanPorts),
       .span = {}});
  diag.help = "remove `vxlan`, unless another chassis needs it; to use VXLAN, remove `geneve`";
}

void check_default_endpoints(const Desired& desired, Diags& diags) {
  if (!names_release_before(desired, "24.09")) return;
  for (const auto& [name, node] : desired.nodes) {
    if (!node.stays_chassis() || node.encap.ip.empty() || node.encap.ips.size() < 2) continue;
    Diag& diag = diags.error(
        "encap-default-unsupported", node.places.at("encap.ip"),
        fmt::format("node `{}` sets `encap.ip` to choose the default among `encap.ips`; this needs OVN "
                    "24.09; OVN {} ignores it",
                    name, desired.packages.ovn));
    diag.severity = desired.safety.severity_of_doubts();
    diag.notes.push_back({.text = "the release is set here", .span = desired.packages.places.at("ovn")});
    diag.help = "remove `encap.ip`, or set ovn = \"24.09\" or later in [packages]";
  }
}

}  // namespace kiln::config
