#include "health/networks.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/network_parts.h"
#include "health/rejected_rows.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/placement.h"

namespace kiln::health {
namespace {

using resources::Context;

bool has_northbound_rows(const Context& context) {
  return resources::rows_seen(context.facts, catalog::logical_switch()) != nullptr;
}

/// True if the configuration has values that OVN parses itself and may reject.
bool has_free_text(const Desired& desired) {
  for (const RowKind* kind :
       {&catalog::acl(), &catalog::switch_acl(), &catalog::qos(), &catalog::dhcp_options(),
        &catalog::load_balancer(), &catalog::logical_router()})
    if (!desired.rows_of(*kind).empty()) return true;
  const auto has_entries = [&](const RowKind& kind, const char* map) {
    return std::ranges::any_of(desired.rows_of(kind), [&](const auto& row) {
      return !std::get<TextMap>(row.second.at(map)).empty();
    });
  };
  return has_entries(catalog::logical_switch(), "other-config") ||
         has_entries(catalog::logical_switch_port(), "options");
}

std::vector<std::string> lines_of_log(const Facts& facts, const Probe& probe) {
  if (const auto* file = facts.seen<FileSeen>(probe.host, probe.look)) return split(file->content, '\n');
  std::vector<std::string> lines;
  if (const auto* log = facts.seen<LogSeen>(probe.host, probe.look))
    for (const LogEntry& entry : log->entries) lines.push_back(entry.text);
  return lines;
}

/// Why a configured southbound database that the checks need cannot be read, or "".
std::string why_no_southbound(const Context& context) {
  for (const Probe& probe : live_network_probes(context.desired, context.placement))
    if (std::get<RowsLook>(probe.look).database == Database::southbound)
      if (const auto why = context.facts.cause(probe.host, probe.look)) return *why;
  return "";
}

}  // namespace

std::vector<Probe> rejection_log_probes(const Desired& desired, const resources::Placement& placement) {
  std::vector<Probe> probes;
  if (!manages_rows(desired, placement) || !has_free_text(desired)) return probes;
  for (const auto& [daemon, service] : {std::pair{"ovn-northd", "central"}, {"ovn-controller", "chassis"}}) {
    if (desired.mode() == Mode::sandbox)
      probes.push_back({kController, FileLook{desired.sandbox + '/' + daemon + ".log"}});
    for (const auto& [name, node] : desired.nodes)
      if (placement.has(name, service) && node.stays() && !node.drained())
        probes.push_back(
            {name,
             LogLook{.daemon = daemon, .journal_cursor = {}, .file_cursor = {}, .only_warnings = true}});
  }
  return probes;
}

std::vector<Probe> network_probes(const Desired& desired, const resources::Placement& placement) {
  if (!manages_rows(desired, placement)) return {};
  std::vector<Probe> probes = live_network_probes(desired, placement);
  std::ranges::move(rejection_log_probes(desired, placement), std::back_inserter(probes));
  if (!desired.rows_of(catalog::dhcp_options()).empty())
    probes.push_back({kCluster, known_dhcp_options_look()});
  if (desired.connects_directly() && !desired.rows_of(catalog::logical_router_port()).empty())
    probes.push_back({kCluster, DatabaseLook{Database::northbound}});
  return probes;
}

std::vector<Finding> logged_rejections(const Context& context) {
  std::vector<Finding> troubles;
  std::set<ResourceId> reported;
  std::set<std::vector<std::string>> searched;
  for (const Probe& probe : rejection_log_probes(context.desired, context.placement)) {
    const auto [lines, is_new] = searched.insert(lines_of_log(context.facts, probe));
    if (!is_new) continue;
    // The other lines depend on rows that may have been corrected since; the rules read those rows.
    for (RejectedRow& row : rejected_rows(context.desired, *lines))
      if (row.self_contained && reported.insert(row.resource).second)
        troubles.push_back({row.resource, kCluster,
                            row.reason + (probe.host == kController ? "" : " [logged on " + probe.host + ']'),
                            std::move(row.fix), Passing::by_hand, row.place});
  }
  return troubles;
}

void add_network_troubles(const Context& context, std::vector<Finding>& troubles) {
  if (!has_northbound_rows(context) || context.options.scope.renewals) return;
  add_down_port_troubles(context, troubles);
  const std::size_t first = troubles.size();
  std::vector<std::string> unchecked;
  add_rule_troubles(context, troubles, unchecked);
  std::set<ResourceId> reported;
  for (const Finding& trouble : std::span(troubles).subspan(first)) reported.insert(trouble.resource);
  for (Finding& trouble : logged_rejections(context))
    if (!reported.contains(trouble.resource)) troubles.push_back(std::move(trouble));
  add_gateway_troubles(context, troubles, unchecked);

  // With nodes, the checks of the database's members report this.
  if (!context.desired.connects_directly()) return;
  if (const std::string why = why_no_southbound(context); !why.empty())
    troubles.push_back({resources::deployment_id(context.desired.cluster.name), kCluster,
                        "gateways and physnets cannot be checked: " + why,
                        "correct [southbound], or repair that database", Passing::by_hand,
                        context.desired.southbound.places.at("remote")});
}

std::vector<std::string> unchecked_networks(const Context& context) {
  std::vector<std::string> sentences;
  if (!has_northbound_rows(context)) return sentences;
  std::vector<Finding> troubles;
  std::vector<std::string> unchecked;
  add_gateway_troubles(context, troubles, unchecked);
  add_rule_troubles(context, troubles, unchecked);
  std::set<std::string> seen;
  std::erase_if(unchecked, [&](const std::string& name) { return !seen.insert(name).second; });
  const bool lacks_table = context.desired.connects_directly() && context.desired.southbound.remotes.empty();
  if (!unchecked.empty())
    sentences.push_back(
        "kiln cannot check " + names_in_short(std::move(unchecked)) +
        (lacks_table ? ": add a [southbound] table" : ": the southbound database or a node was not read"));
  for (const Probe& probe : rejection_log_probes(context.desired, context.placement)) {
    if (probe.host != kController && !context.facts.seen(probe.host, HostLook{})) continue;
    if (const auto why = context.facts.unknown(probe.host, probe.look))
      sentences.push_back("kiln cannot check for rejected rows on " + probe.host + ": " + *why);
  }
  return sentences;
}

void check_networks(const Context& context, Diags& diags) {
  if (context.options.scope.renewals) return;
  check_port_networks(context, diags);
  check_selection_fields(context, diags);
  check_fatal_peers(context, diags);
}

}  // namespace kiln::health
