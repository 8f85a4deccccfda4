#include "resources/central/readiness.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/silence.h"
#include "resources/central/upgrade.h"
#include "resources/context.h"
#include "resources/host/apt.h"

namespace kiln::resources {
namespace {

std::string understood(const Report& report, Database database) {
  std::string least;
  for (const Schemas* known : {&report.brings, &report.controls})
    if (const auto found = known->find(database); found != known->end())
      if (least.empty() || version_numbers(found->second) < version_numbers(least)) least = found->second;
  return least;
}

/// `is_behind`: it does not understand what the packages of others have brought.
Readiness readiness_of(const Report& report, bool is_behind, bool is_reachable,
                       const PackagesSpec& packages) {
  Readiness one{report.node,
                report.version(),
                understood(report, Database::northbound),
                understood(report, Database::southbound),
                {},
                {}};
  if (!report.silent.empty() && is_reachable) {
    one.why_not = "not ready";
    one.next = report.silent;
  } else if (!report.silent.empty()) {
    one.why_not = "has not reported";
    one.next = "bring it back, or `kiln apply --convert-without " + report.node + '`';
  } else if (packages.ovn.empty() || report.is_at(packages.ovn)) {
    const bool runs_older = report.controller == Program::older;
    if (!is_behind && !runs_older) return one;
    one.why_not = runs_older ? "runs the ovn-controller of before" : "is older than others";
    one.next =
        runs_older ? "`systemctl restart ovn-controller` there" : "name their release as `ovn` in [packages]";
  } else {
    one.why_not = "lacks OVN " + packages.ovn;
    one.next = packages.source == "none" ? "install it there" : "`kiln apply`";
  }
  return one;
}

}  // namespace

std::vector<Readiness> readiness(const Context& context) {
  const Upgrade& upgrade = context.upgrade();
  if (!upgrade.goes_on()) return {};
  std::set<HostName> behind;
  for (const auto& [database, served] : upgrade.served)
    for (HostName& node :
         not_ready(upgrade.reports, database, next_schema(upgrade.reports, database, served)))
      behind.insert(std::move(node));
  const bool goes_back =
      std::ranges::any_of(upgrade.reports, [&](const Report& report) { return upgrade.goes_back(report); });
  if (goes_back || (behind.empty() && upgrade.other.empty())) return {};
  std::vector<Readiness> all;
  for (const Report& report : upgrade.reports)
    all.push_back(readiness_of(report, behind.contains(report.node),
                               why_silent(context.facts, report.node).empty(), context.desired.packages));
  return all;
}

std::vector<std::string> warnings_of_upgrade(const Context& context) {
  const Upgrade& upgrade = context.upgrade();
  std::map<std::string, std::vector<HostName>> by_newest;
  for (const HostName& node : upgrade.other)
    if (std::string newest = newest_of_release(context.facts, node, context.desired.packages);
        !newest.empty())
      by_newest[newest].push_back(node);
  std::vector<std::string> warnings;
  for (const auto& [newest, nodes] : by_newest)
    warnings.push_back(fmt::format(
        "OVN's manual has the newest version of a release come before the next release, and {} is yet to "
        "come to {}: with that release as `ovn` in [packages], `updates = \"latest\"` brings it",
        newest, hosts_in_short(nodes)));
  for (const HostName& node : context.desired.rollout.canary)
    if (!upgrade.other.empty() && upgrade.of(node).central)
      warnings.push_back(node + " does not go first, though it is a `canary` in [rollout]: centrals go last");
  for (const HostName& node : context.desired.convert_without)
    warnings.push_back(
        node + " is left behind: until an apply has upgraded it, its ovn-controller misses flows" +
        (context.placement.has(node, "central")
             ? ", and servers of an Open vSwitch before 3.5 may not start with the converted databases"
             : ""));
  return warnings;
}

}  // namespace kiln::resources
