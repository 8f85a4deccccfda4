#include "health/networks.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/network_parts.h"
#include "health/rejected_flows.h"
#include "health/rejected_rows.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/trouble.h"
#include "ovsdb/value.h"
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

std::vector<UnusableRow> unusable_rows(const Context& context) {
  std::vector<UnusableRow> found;
  if (!has_northbound_rows(context)) return found;
  add_unusable_matches(context, found);
  add_unusable_references(context, found);
  return found;
}

/// True if the database already has the value at fault.
bool is_written(const Context& context, const UnusableRow& unusable) {
  const RowSpec& spec = *unusable.row;
  const ovsdb::Row* row = live_row(context, spec);
  if (row == nullptr) return false;
  const RowKey& key = *std::ranges::find(spec.kind->keys, std::string_view(unusable.key),
                                         [](const RowKey& one) { return one.field.name; });
  const ovsdb::Value& live = column(*row, key.column);
  if (key.field.name == "name") return live.as_string() == spec.row_name();
  const ovsdb::Value wanted = written_value(spec, unusable.key);
  if (!key.is_map()) return live == wanted;
  return std::ranges::all_of(wanted.as_string_map(),
                             [&](const auto& entry) { return live.at(entry.first) == entry.second; });
}

/// Only a new mistake is a finding of the plan, which `[safety] strict` refuses. One that is already written
/// must not block other repairs, and in a sandbox a bad row does no harm.
bool is_new_mistake(const Context& context, const UnusableRow& unusable) {
  return !unusable.may_be_written && context.desired.mode() != Mode::sandbox &&
         !context.options.scope.excludes(resources::row_id(*unusable.row).text()) &&
         !is_written(context, unusable);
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

void add_placement_troubles(const Context& context, std::vector<Trouble>& troubles,
                            std::vector<std::string>& unchecked) {
  if (context.desired.mode() == Mode::sandbox) return;
  add_chassis_troubles(context, troubles, unchecked);
  add_physnet_troubles(context, troubles, unchecked);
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
  std::ranges::move(reference_probes(desired), std::back_inserter(probes));
  return probes;
}

std::vector<Trouble> logged_rejections(const Context& context) {
  std::vector<Trouble> troubles;
  std::set<ResourceId> reported;
  std::set<std::vector<std::string>> searched;
  for (const Probe& probe : rejection_log_probes(context.desired, context.placement)) {
    const auto [lines, is_new] = searched.insert(lines_of_log(context.facts, probe));
    if (!is_new) continue;
    // The other lines depend on rows that may have been corrected since; unusable_rows() reads those rows.
    for (RejectedRow& row : rejected_rows(context.desired, *lines))
      if (row.self_contained && reported.insert(row.resource).second)
        troubles.push_back({row.resource, kCluster,
                            row.reason + (probe.host == kController ? "" : " [logged on " + probe.host + ']'),
                            std::move(row.fix), Passing::by_hand, row.place});
  }
  return troubles;
}

void add_network_troubles(const Context& context, std::vector<Trouble>& troubles) {
  if (!has_northbound_rows(context) || context.options.scope.renewals) return;
  add_down_port_troubles(context, troubles);
  std::set<ResourceId> reported;
  for (UnusableRow& unusable : unusable_rows(context)) {
    reported.insert(resources::row_id(*unusable.row));
    if (is_new_mistake(context, unusable)) continue;
    troubles.push_back({resources::row_id(*unusable.row), kCluster, std::move(unusable.problem),
                        std::move(unusable.fix), Passing::by_hand,
                        place_of_entry(*unusable.row, unusable.key, unusable.entry)});
  }
  for (Trouble& trouble : logged_rejections(context))
    if (!reported.contains(trouble.resource)) troubles.push_back(std::move(trouble));
  std::vector<std::string> unchecked;
  add_placement_troubles(context, troubles, unchecked);
  add_unmanaged_allow_troubles(context, troubles);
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
  std::vector<Trouble> troubles;
  std::vector<std::string> unchecked;
  add_placement_troubles(context, troubles, unchecked);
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
  for (UnusableRow& unusable : unusable_rows(context)) {
    if (!is_new_mistake(context, unusable)) continue;
    Diag& diag = diags.error(
        "unusable-in-ovn", place_of_entry(*unusable.row, unusable.key, unusable.entry),
        std::string(unusable.row->kind->called) + " `" + unusable.row->key() + "`: " + unusable.problem);
    diag.severity = context.desired.safety.severity_of_doubts();
    diag.help = std::move(unusable.fix);
  }
}

}  // namespace kiln::health
