#include "resources/central/upgrade.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "base/time_span.h"
#include "base/version.h"
#include "model/silence.h"
#include "resources/central/central.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/daemon_status.h"
#include "resources/host/apt.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/services.h"

namespace kiln::resources {
namespace {

/// The March release of every other year has long-term support (OVN's release process).
bool has_long_term_support(const std::vector<int>& release) {
  return release[0] % 2 == 0 && release[1] == 3;
}
std::vector<int> next_with_long_term_support(const std::vector<int>& release) {
  const int year = release[0] + release[0] % 2;
  const std::vector march{year, 3};
  return release < march ? march : std::vector{year + 2, 3};
}

/// Who vouches for the way from one release to another.
enum class Voucher { ovn, ovn_for_more, kiln, nobody };

/// OVN's documentation, "OVN Upgrades": from a release with long-term support to the next, and to those
/// between the two; from any other to the next that has it. docs/guarantees.md has what was
/// measured.
Voucher voucher_of(const std::vector<int>& from, const std::vector<int>& to) {
  const std::vector<int> next = next_with_long_term_support(from);
  if (to == from || to == next || (has_long_term_support(from) && to < next)) return Voucher::ovn;
  if (to < next) return Voucher::ovn_for_more;
  return from == std::vector{23, 3} && to == std::vector{25, 3} ? Voucher::kiln : Voucher::nobody;
}

/// Where no ovn-controller is to run there is nothing to see.
std::optional<Soaking> soaking_on(const Context& context, const Report& report, const std::string& release) {
  const NodeSpec& node = context.node(report.node);
  if (!context.placement.has(node.name, "chassis") || node.drained()) return std::nullopt;
  if (!report.silent.empty())
    return Soaking{node.name + " did not report its version (" + report.silent + ')'};
  if (!report.is_at(release)) return Soaking{node.name + " is not upgraded yet"};
  const auto* status = context.facts.seen<TextSeen>(node.name, connection_status_look());
  if (!status || trim(status->text) != "connected")
    return Soaking{"ovn-controller on " + node.name + " is not connected"};
  const std::optional<Duration> runs = runs_for(context.facts, node.name, kControllerUnit);
  if (!runs) return Soaking{"the uptime of ovn-controller on " + node.name + " is unknown"};
  const Duration left = read_time_span(context.desired.rollout.soak).value_or(Duration{}) - *runs;
  if (left <= Duration{}) return std::nullopt;
  return Soaking{
      fmt::format("{} has run the new release for only {} of {}: run `kiln apply` again in {}", node.name,
                  time_span_text(*runs), context.desired.rollout.soak, time_span_text(left)),
      left};
}

// `then` in what follows: the reports as they are once those that come before the node have had their turn.

/// Canaries come before the others. All others come before the last central: as long as that has its packages
/// of before, an ovn-northd that can write lives through a reboot, and the way back is open.
std::string why_it_soaks(const Upgrade& upgrade, const Report& node, const std::vector<Report>& then) {
  if (upgrade.soaking.empty() || upgrade.canaries.contains(node.node)) return "";
  const bool is_last = node.central && std::ranges::all_of(then, [&](const Report& each) {
                         return !each.central || each.node == node.node || each.is_at(upgrade.release);
                       });
  const Soaking* longest = nullptr;
  for (const auto& [each, soaks] : upgrade.soaking) {
    if (each == node.node || (!is_last && !upgrade.canaries.contains(each))) continue;
    if (!longest || soaks.left > longest->left) longest = &soaks;
  }
  if (!longest) return "";
  return fmt::format(
      "the nodes upgraded earlier must first run OVN {} for the soak time (`soak` in [rollout]), and {}",
      upgrade.release, longest->why);
}

/// One that fails, or does not answer, is what the others are to be kept from.
std::string why_canaries_first(const Upgrade& upgrade, const Report& node, const std::vector<Report>& then) {
  if (upgrade.canaries.contains(node.node)) return "";
  for (const Report& each : then)
    if (upgrade.canaries.contains(each.node))
      if (const std::string why = why_not_ready(each, upgrade.release); !why.empty())
        return "the `canary` nodes in [rollout] are upgraded first, and " + why;
  return "";
}

/// Nobody vouches for the way, or apt-get refuses it.
std::string why_refused(const Context& context, const Report& node) {
  const PackagesSpec& packages = context.desired.packages;
  if (!context.desired.rollout.allow_unsupported_path)
    if (std::string why = why_unsupported(node.version(), packages.ovn); !why.empty()) return why;
  const auto others =
      changed_besides(context.facts, node.node, ovn_upgrade_look(packages), "OVN " + packages.ovn, packages);
  return others ? "" : others.error().text();
}

/// Without words where nothing keeps the node.
Hindrance why_put_off(const Context& context, const Upgrade& upgrade, const Report& node,
                      const std::vector<Report>& then) {
  const Schemas& served = upgrade.served;
  if (upgrade.goes_back(node)) {
    if (upgrade.has_databases && !is_ahead(node.brings, served) && !is_ahead(node.controls, served))
      return {
          Reason::not_possible,
          fmt::format("the databases have the schema of OVN {} and cannot be converted back, so OVN {} would "
                      "miss data in them; to downgrade, check that apt on the hosts has that release, test "
                      "the backup from before the conversion with `kiln restore --drill`, recreate "
                      "the deployment, and run `kiln restore` with that backup; later changes are lost",
                      node.version(), upgrade.release)};
    return {Reason::not_possible, why_refused(context, node)};
  }
  std::string why;
  if (upgrade.has_databases && !node.is_at(upgrade.release))
    why = why_not_upgraded(then, node.node, upgrade.release);
  if (why.empty()) why = upgrade.why_no_place;
  if (why.empty()) why = why_canaries_first(upgrade, node, then);
  if (why.empty()) why = why_it_soaks(upgrade, node, then);
  if (!why.empty()) return {Reason::gate_closed, why};
  return {Reason::not_possible, why_refused(context, node)};
}

void count_places(const RolloutSpec& rollout, Upgrade& upgrade) {
  std::vector<HostName> silent;
  for (const Report& report : upgrade.reports)
    if (!report.silent.empty()) silent.push_back(report.node);
  const int all = rollout.max_unavailable.value_or(rollout.batch + rollout.max_failed.value_or(0));
  upgrade.places = std::max<std::ptrdiff_t>(1, all - std::ssize(silent));
  upgrade.batch = {.depth = rollout.batch, .max_failed = rollout.max_failed};
  if (rollout.max_unavailable && std::ssize(silent) >= all)
    upgrade.why_no_place =
        fmt::format("`max-unavailable` in [rollout] is {}, and these nodes are already unavailable: {}", all,
                    hosts_in_short(silent));
}

/// Whoever is put off stays as it is for those that come after it.
void put_off_some(const Context& context, Upgrade& upgrade) {
  std::vector<Report> then = upgrade.reports;
  for (const HostName& node : upgrade.order) {
    Report& report = *std::ranges::find(then, node, &Report::node);
    if (Hindrance kept = why_put_off(context, upgrade, report, then); !kept.why.empty()) {
      upgrade.put_off.emplace(node, std::move(kept));
      continue;
    }
    report.packages = {upgrade.release};
    report.controller = Program::installed;
    report.is_northd_masked = report.central;
  }
}

}  // namespace

void Upgrade::put_in_order(std::vector<const Report*> nodes) {
  // Canaries, then chassis, then relays. A central comes last, whatever the file says.
  std::ranges::stable_sort(nodes, {}, [&](const Report* report) {
    return canaries.contains(report->node) ? std::nullopt : std::optional(stages.at(report->node));
  });
  order.clear();
  for (const Report* report : nodes) order.push_back(report->node);
  first = std::ranges::count_if(order, [&](const HostName& node) { return canaries.contains(node); });
}

const Report& Upgrade::of(const HostName& node) const {
  static const Report kNone;
  const auto found = std::ranges::find(reports, node, &Report::node);
  return found == reports.end() ? kNone : *found;
}

std::vector<HostName> Upgrade::centrals() const {
  std::vector<HostName> nodes;
  for (const Report& report : reports)
    if (report.central) nodes.push_back(report.node);
  return nodes;
}

std::vector<HostName> Upgrade::others() const {
  std::vector<HostName> nodes;
  for (const Report& report : reports)
    if (!report.central) nodes.push_back(report.node);
  return nodes;
}

std::vector<HostName> Upgrade::before(const HostName& node) const {
  const auto own = std::ranges::find(order, node);
  if (own == order.end()) return {};
  // Whoever comes last of a batch of chassis has nobody behind it: a central waits for all of them.
  if (stages.at(node) != UpgradeStage::batch) return {order.begin(), own};
  const std::ptrdiff_t at = own - order.begin();
  // A canary waits for the one before it, the first batch of others for the last canary.
  const std::ptrdiff_t ahead = at < first ? 1 : std::min(places, at - first + 1);
  return at < ahead ? std::vector<HostName>{} : std::vector<HostName>{*std::prev(own, ahead)};
}

bool Upgrade::goes_back(const Report& report) const {
  return !release.empty() && version_numbers(release) < release_of(report.version());
}

bool Upgrade::goes_on() const {
  if (!has_databases) return false;
  return !other.empty() || std::ranges::any_of(next, [&](const auto& schema) {
    return next_schema(reports, schema.first, schema.second) != schema.second;
  });
}

std::string Upgrade::why_not_converted(Database database) const {
  if (!other.empty())
    return fmt::format(
        "OVN {} must first be installed on {}; then the databases are backed up and converted, which cannot "
        "be undone",
        release, join(other, ", "));
  if (is_of_some)
    return "this run covers only some nodes: the next run that covers all nodes converts the database";
  return resources::why_not_converted(reports, database, next_schema(reports, database, served.at(database)));
}

std::string served_schema(const std::vector<HostName>& centrals, Database database, const Facts& facts) {
  for (const HostName& central : centrals)
    if (const auto* seen = facts.seen<DatabaseSeen>(central, DatabaseLook{database}))
      if (!seen->schema_version.empty()) return seen->schema_version;
  return {};
}

Upgrade upgrade_of(const Context& context) {
  const RunInput& desired = context.input;
  Upgrade upgrade;
  upgrade.release = desired.packages.ovn;
  upgrade.is_of_some = !desired.options.scope.whole();
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (node->stays() && !desired.options.convert_without.contains(node->name))
      upgrade.reports.push_back(
          report_of(node->name, context.placement.has(node->name, "central"), context.facts));
  upgrade.has_databases =
      std::ranges::any_of(context.memberships, [](const auto& members) { return !members.second.empty(); });
  const auto is_canary = [&](const Report& report) {
    return !report.central &&
           std::ranges::find(desired.rollout.canary, report.node) != desired.rollout.canary.end();
  };
  std::vector<const Report*> ordered;
  for (const Report& report : upgrade.reports) {
    const bool is_other = !upgrade.release.empty() && !report.is_at(upgrade.release);
    if (is_other) upgrade.other.push_back(report.node);
    if (!is_other &&
        updates_of(context.facts, report.node, ovn_upgrade_look(desired.packages), desired.packages).empty())
      continue;
    if (desired.packages.source != "none" && desired.options.scope.has(report.node))
      ordered.push_back(&report);
  }
  for (const Report& report : upgrade.reports)
    if (is_canary(report)) upgrade.canaries.insert(report.node);
  for (const Report& report : upgrade.reports) {
    UpgradeStage& stage = upgrade.stages[report.node];
    for (const ServiceKind* service : services_on(desired, context.placement, report.node))
      stage = std::max(stage, service->upgrade);
  }
  upgrade.put_in_order(std::move(ordered));
  // Before there is a southbound nothing can run well.
  const bool soaks = !desired.rollout.soak.empty() && !upgrade.order.empty() &&
                     (upgrade.has_databases || desired.has_external_databases());
  if (soaks)
    for (const Report& report : upgrade.reports)
      if (auto soaking = soaking_on(context, report, upgrade.release))
        upgrade.soaking[report.node] = std::move(*soaking);
  count_places(desired.rollout, upgrade);
  for (const Database database : kClustered) {
    const std::string schema = served_schema(upgrade.centrals(), database, context.facts);
    if (schema.empty()) continue;
    upgrade.served[database] = schema;
    upgrade.next[database] =
        upgrade.why_not_converted(database).empty() ? next_schema(upgrade.reports, database, schema) : schema;
  }
  put_off_some(context, upgrade);
  return upgrade;
}

std::vector<Probe> probes_of_upgrade(const Desired& desired, const Placement& placement) {
  std::vector<Probe> probes;
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    if (!node->stays()) continue;
    for (Probe& probe : probes_of_report(node->name)) probes.push_back(std::move(probe));
    if (placement.has(node->name, "central"))
      for (const Database database : kClustered) probes.push_back({node->name, DatabaseLook{database}});
    if (!desired.rollout.soak.empty() && placement.has(node->name, "chassis"))
      for (const Look& look : std::initializer_list<Look>{uptime_look(), UnitLook{kControllerUnit},
                                                          UnitLook{kSwitchUnit}, connection_status_look()})
        probes.push_back({node->name, look});
  }
  return probes;
}

std::string title_of_upgrade(const std::string& from, const std::string& to) {
  const std::vector<int> begin = release_of(from);
  const std::vector<int> end = release_of(to);
  if (end < begin) return fmt::format("downgrade OVN {} to {}", from, to);
  const char* who = "";
  switch (voucher_of(begin, end)) {
    case Voucher::ovn:
      who = "supported by OVN";
      break;
    case Voucher::ovn_for_more:
      who = "part of an upgrade path that OVN supports";
      break;
    case Voucher::kiln:
      who = "tested with kiln, not supported by OVN";
      break;
    case Voucher::nobody:
      who = "UNSUPPORTED BY OVN";
      break;
  }
  return fmt::format("upgrade OVN {} to {} ({})", from, to, who);
}

std::string why_unsupported(const std::string& from, const std::string& to) {
  const std::vector<int> begin = release_of(from);
  const std::vector<int> end = release_of(to);
  if (end < begin || voucher_of(begin, end) != Voucher::nobody) return "";
  const std::vector<int> next = next_with_long_term_support(begin);
  return fmt::format(
      "UNSUPPORTED BY OVN: from {}, OVN supports upgrades only up to {}.{:02}, the next long-term support "
      "release; set `allow-unsupported-path = true` in [rollout] to upgrade to {} anyway",
      from, next[0], next[1], to);
}

void add_upgrade_troubles(const Context& context, std::vector<Finding>& troubles) {
  const Upgrade& upgrade = upgrade_in(context);
  if (!nobody_writes(upgrade.reports, upgrade.served)) return;
  std::set<HostName> waited_for;
  for (const auto& [database, served] : upgrade.served)
    if (!upgrade.why_not_converted(database).empty())
      for (HostName& node :
           not_ready(upgrade.reports, database, next_schema(upgrade.reports, database, served)))
        waited_for.insert(std::move(node));
  if (waited_for.empty()) return;
  const HostName& back = std::ranges::find_if(upgrade.reports, [](const Report& report) {
                           return report.central && report.silent.empty();
                         })->node;
  std::string without;
  for (const HostName& node : waited_for) without += " --convert-without " + node;
  troubles.push_back(
      {northd_id(back), kCluster,
       "every reachable ovn-northd is waiting for the schema conversion, so new changes do not reach the "
       "chassis",
       fmt::format(
           "run `kiln apply{}` to convert them; this cannot be undone, and the skipped nodes lack some "
           "flows until they are upgraded. Or downgrade one central node for now: set `ovn` in "
           "[packages] to the previous release and run `kiln apply --node {}`",
           without, back),
       Passing::by_hand});
}

const Upgrade& upgrade_in(const Context& context) {
  return *context.cached<Upgrade>([&] { return upgrade_of(context); });
}

}  // namespace kiln::resources
