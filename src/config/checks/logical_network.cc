#include "config/checks/logical_network.h"

#include <algorithm>

#include "base/text.h"
#include "catalog/global_options.h"
#include "config/checks/check_traffic.h"
#include "config/decoding/format.h"
#include "network/rules.h"

namespace kiln::config {
namespace {

network::Environment nodes_as_chassis(const Desired& desired) {
  network::Environment environment;
  for (const auto& [name, node] : desired.nodes) {
    std::set<std::string> physnets;
    for (const auto& [bridge_name, bridge] : node.bridges) physnets.insert(bridge.physnet);
    environment.chassis[name] = {.address = node.address,
                                 .physnets = std::move(physnets),
                                 .is_excused = !node.stays(),
                                 .exists = node.stays_chassis(),
                                 .has_only_vxlan = std::ranges::count(node.encap.types, "geneve") == 0,
                                 .is_userspace = node.integration_datapath() == "netdev"};
  }
  return environment;
}

/// A name that is not a node could be the host name of the workload's node, which OVN also accepts.
void check_requested_chassis(const Desired& desired, const WorkloadSpec& workload, Diags& diags) {
  const RowSpec* port = desired.find(catalog::logical_switch_port(), workload.port);
  const std::string requested = port == nullptr ? "" : network::Row(*port).option("requested-chassis");
  const auto is_other_node = [&](const std::string& name) {
    return name != workload.node && desired.nodes.contains(name);
  };
  if (requested.empty() || !std::ranges::all_of(split(requested, ','), is_other_node)) return;
  Diag& diag =
      diags.error("wrong-chassis", workload.places.at("node"),
                  fmt::format("workload `{}` is on node `{}`, but its port `{}` can be bound only on `{}`",
                              workload.name, workload.node, workload.port, requested));
  diag.severity = desired.safety.severity_of_doubts();
  diag.notes.push_back(
      {.text = "the chassis is requested here", .span = port->places.at("options.requested-chassis")});
  diag.help = "use the same node in both places, or remove `requested-chassis`";
}

void check_global_options(const Desired& desired, Diags& diags) {
  for (const auto& [name, value] : desired.global.options) {
    // ovn-northd replaces any other spelling.
    const std::string mac = value + (name == "mac_prefix" ? ":00:00:01" : "");
    if (catalog::is_generated_by_northd(name) && !is_normal(Format::mac, mac))
      diags
          .error("bad-value", desired.global.places.at("options." + name),
                 fmt::format("ovn-northd would replace the value of the global option `{}`", name))
          .help = fmt::format("write it in lower case, like \"{}\"",
                              name == "mac_prefix" ? "0a:00:00" : "0a:00:00:00:00:01");
    const bool is_kilns = name == catalog::kNorthdProbeOption && desired.mode() == Mode::hosts;
    if (!is_kilns && !catalog::is_overwritten_by_northd(name)) continue;
    diags
        .error("conflicting-settings", desired.global.places.at("options." + name),
               fmt::format("the global option `{}` is set by {}", name, is_kilns ? "kiln" : "ovn-northd"))
        .help = is_kilns ? "remove it, and set `inactivity-probe-ms` in [central]" : "remove it";
  }
}

}  // namespace

void check_rows(void (*rules)(network::Report&), Desired& desired, const SourceTexts& sources, Diags& diags) {
  const network::Model model(desired);
  const network::Environment environment = nodes_as_chassis(desired);
  network::Report report(model, desired.nodes.empty() ? nullptr : &environment);
  rules(report);
  StringPlaces places(sources);
  for (const network::RowFinding& finding : report.findings) {
    const network::Row& row = *finding.row;
    Diag diag = finding.diag_with_notes();
    if (finding.range)
      diag.span = places.part_of(diag.span, row.text("match"), finding.range->begin, finding.range->end);
    if (finding.is_doubt) diag.severity = desired.safety.severity_of_doubts();
    if (finding.verdict == network::Verdict::unknown)
      desired.assumptions.push_back(
          {{row.kind->name, row.label()}, finding.slug, finding.key, finding.detail, diag.span});
    diags.add(std::move(diag));
  }
}

void check_logical_network(Desired& desired, const SourceTexts& sources, Diags& diags) {
  check_rows(network::check_connections, desired, sources, diags);
  for (const auto& [name, workload] : desired.workloads) check_requested_chassis(desired, workload, diags);
  check_pings(desired, diags);
  assume_unmanaged_endpoints(desired, diags);
  check_global_options(desired, diags);
  check_table_limits(desired, diags);
}

}  // namespace kiln::config
