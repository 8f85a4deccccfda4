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
    one.why_not = "unreachable";
    one.next = "make the node reachable, or run `kiln apply --convert-without " + report.node + '`';
  } else if (packages.ovn.empty() || report.is_at(packages.ovn)) {
    const bool runs_older = report.controller == Program::older;
    if (!is_behind && !runs_older) return one;
    one.why_not = runs_older ? "runs the old ovn-controller" : "older than other nodes";
    one.next = runs_older             ? "run `systemctl restart ovn-controller`"
               : packages.ovn.empty() ? "set `ovn` in [packages] to the release of the other nodes"
                                      : "install the version that the other nodes have, for example with "
                                        "`updates = \"latest\"` in [packages]";
  } else {
    one.why_not = "lacks OVN " + packages.ovn;
    one.next = packages.source == "none" ? "install OVN " + packages.ovn : "run `kiln apply`";
  }
  return one;
}

}  // namespace

std::vector<Readiness> readiness(const Context& context) {
  const Upgrade& upgrade = upgrade_in(context);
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
  const Upgrade& upgrade = upgrade_in(context);
  std::map<std::string, std::vector<HostName>> by_newest;
  for (const HostName& node : upgrade.other)
    if (std::string newest = newest_of_release(context.facts, node, context.desired.packages);
        !newest.empty())
      by_newest[newest].push_back(node);
  std::vector<std::string> warnings;
  for (const auto& [newest, nodes] : by_newest)
    warnings.push_back(fmt::format(
        "OVN recommends updating to the latest version of a release before upgrading, and {} is "
        "not yet installed on {}: to install it first, set `ovn` in [packages] to the installed release and "
        "set `updates = \"latest\"`",
        newest, hosts_in_short(nodes)));
  for (const HostName& node : context.desired.rollout.canary)
    if (!upgrade.other.empty() && upgrade.of(node).central)
      warnings.push_back(
          node + " is a `canary` in [rollout] but is not upgraded first: central nodes are upgraded last");
  for (const HostName& node : context.options.convert_without)
    warnings.push_back(
        node + " is skipped: its ovn-controller fails to install some flows until a later apply upgrades it" +
        (context.placement.has(node, "central")
             ? ", and database servers older than Open vSwitch 3.5 may not start with the converted databases"
             : ""));
  return warnings;
}

}  // namespace kiln::resources
