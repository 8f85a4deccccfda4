#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/check.h"

// How many centrals there will be, and whether that is wise.

namespace kiln::config {
namespace {

struct Counts {
  int named = 0;      ///< nodes whose services list central
  int automatic = 0;  ///< nodes that may become central
  int total = 0;      ///< what placement makes of it
};

Counts count(const Desired& desired) {
  Counts counts;
  for (const auto& [name, node] : desired.nodes) {
    counts.named += node.has("central") ? 1 : 0;
    counts.automatic += node.auto_services ? 1 : 0;
  }
  counts.total = counts.named + std::clamp(desired.central.count - counts.named, 0, counts.automatic);
  return counts;
}

/// Where the number of centrals is decided.
const Span& place_of_count(const Desired& desired) {
  if (desired.central.places.has("count")) return desired.central.places.at("count");
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (node->has("central")) return node->places.at("services");
  return desired.cluster.places.self;
}

/// Which nodes become central by themselves only the hosts tell: who is central stays.
std::string who_is_central(const Desired& desired, const Counts& counts) {
  const std::string total = std::to_string(counts.total);
  if (counts.total > counts.named && counts.total == desired.central.count)
    return "`count` asks for " + total + (counts.total == 1 ? " central node" : " central nodes");
  return total + (counts.total == 1 ? " node runs `central`" : " nodes run `central`");
}

void warn_about_count(const Desired& desired, const Counts& counts, Diags& diags) {
  const int total = counts.total;
  const int tolerated = (total - 1) / 2;
  const std::string failures =
      tolerated == 0 ? "no failures" : count_of(static_cast<std::size_t>(tolerated), "failure", "failures");
  Diag& diag = diags.warning(
      "central-count", place_of_count(desired),
      fmt::format("{}: a cluster of {} tolerates {}{}", who_is_central(desired, counts), total, failures,
                  total == 1 ? "" : fmt::format(", the same as a cluster of {}", total - 1)));
  if (total > 2)
    diag.notes.push_back(
        {.text = fmt::format("OVN_Northbound and OVN_Southbound each need a majority ({} of {})",
                             total / 2 + 1, total),
         .span = {}});
  diag.help = total < 3 ? "use three central nodes to tolerate one failure"
                        : fmt::format("use {} or {} central nodes", total - 1, total + 1);
}

/// With [cluster] central-ips the databases are somebody else's: nothing here may need one of our own.
void check_foreign_centrals(const Desired& desired, Diags& diags) {
  const Span& written = desired.cluster.places.at("central-ips");
  std::string help = "remove the marked item; to let kiln run the databases instead, remove `central-ips`";
  const auto refuse = [&](const Span& span, const std::string& what) {
    Diag& diag = diags.error("foreign-central", span, what + " when [cluster] sets `central-ips`");
    diag.notes.push_back({.text = "this setting means that the databases are external", .span = written});
    diag.help = help;
  };
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (node->has("central")) refuse(node->places.at("services"), "`central` cannot run on " + node->name);
  if (desired.northbound.places.self.known()) return;
  help = "add [northbound] to let kiln manage logical networks in the external database";
  for (const RowKind* kind : catalog::row_kinds())
    if (!kind->parent)
      for (const auto& [name, row] : desired.rows_of(*kind))
        refuse(row.places.self, "kiln cannot create " + std::string(kind->called) + " `" + name + '`');
  if (!desired.global.options.empty()) refuse(desired.global.places.self, "kiln cannot set global options");
  for (const auto& [name, workload] : desired.workloads)
    refuse(workload.places.self, "kiln cannot create workload `" + name + '`');
}

}  // namespace

void check_central(const Desired& desired, Diags& diags) {
  if (!desired.cluster.central_ips.empty()) return check_foreign_centrals(desired, diags);
  if (desired.mode() != Mode::hosts) return;
  const Counts counts = count(desired);
  const int able = counts.named + counts.automatic;
  const bool written = desired.central.places.has("count");
  if (written && desired.central.count > able)
    diags
        .error("too-few-nodes", desired.central.places.at("count"),
               fmt::format(
                   "`count` asks for {}, but {} can run `central`",
                   count_of(static_cast<std::size_t>(desired.central.count), "central node", "central nodes"),
                   count_of(static_cast<std::size_t>(able), "node", "nodes")))
        .help = (able == 0 ? "" : fmt::format("set count = {}, or ", able)) +
                "add nodes whose `services` is \"auto\" or lists `central`";
  else if (counts.total == 0)
    diags
        .warning("no-central", desired.nodes_in_file_order().front()->places.at("services"),
                 "no node runs `central`, so there are no databases and kiln configures no chassis")
        .help = "add `central` to the services of one or three nodes";
  else if (desired.nodes.size() > 1 && (counts.total < 3 || counts.total % 2 == 0))
    warn_about_count(desired, counts, diags);
}

}  // namespace kiln::config
