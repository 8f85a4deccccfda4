#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "model/finding.h"
#include "model/plan.h"
#include "model/reason.h"
#include "model/service.h"
#include "model/spec.h"
#include "resources/central/rollout.h"

namespace kiln::resources {

struct Context;
struct Placement;

/// A node that has yet to run the release well for as long as [rollout] `soak` says.
struct Soaking {
  std::string why;
  Duration left = Duration::max();  ///< until it has, if nothing happens; the most if it does not run yet
};

/// Of the steps that change the packages of nodes, with Upgrade::batch.
inline constexpr const char* kRolloutPool = "rollout";

/// Where a deployment is on its way to the release that the file names, and what this plan does of it.
struct Upgrade {
  std::string release;  ///< `[packages] ovn`, or ""
  /// Of the nodes that stay, in file order, but for those that whoever starts the run leaves behind.
  std::vector<Report> reports;
  bool has_databases = false;   ///< as far as anybody tells
  Schemas served;               ///< that the databases have
  Schemas next;                 ///< that they have after this plan
  std::vector<HostName> other;  ///< nodes whose packages are of another release
  bool is_of_some = false;      ///< the run leaves nodes out
  /// Those whose packages this plan changes, to another release or within theirs: one after the other, but
  /// for a batch of chassis.
  std::vector<HostName> order;
  std::set<HostName> canaries;              ///< chassis that go first
  std::map<HostName, UpgradeStage> stages;  ///< of each node in `reports`
  std::ptrdiff_t first = 0;                 ///< so many of `order` are canaries
  /// For chassis that are away: each has its row of them, and one that fails keeps those behind it.
  std::ptrdiff_t places = 1;
  std::string why_no_place;  ///< too many are silent; or ""
  PoolLimits batch;
  std::map<HostName, Soaking> soaking;
  /// Why the packages of some of `order` are not changed in this plan, though they answer.
  std::map<HostName, Hindrance> put_off;

  /// The packages of these are changed.
  void put_in_order(std::vector<const Report*> nodes);
  const Report& of(const HostName& node) const;
  /// What a node's packages wait for in this plan.
  std::vector<HostName> before(const HostName& node) const;
  /// The file has an earlier release than the node's packages.
  bool goes_back(const Report& report) const;
  /// Whom the reports are of, by what they are.
  std::vector<HostName> centrals() const;
  std::vector<HostName> others() const;
  /// Databases keep a schema that the ovn-northd of the release cannot write to.
  bool goes_on() const;
  /// Why the database does not get its next schema in this plan, or "".
  std::string why_not_converted(Database database) const;
};

/// What tells of the way to another release, on all nodes: who may do what next depends on each.
std::vector<Probe> probes_of_upgrade(const Desired& desired, const Placement& placement);

Upgrade upgrade_of(const Context& context);

/// As the members tell it, who all have the same; "" while nobody does.
std::string served_schema(const std::vector<HostName>& centrals, Database database, const Facts& facts);

/// "upgrade OVN 25.03.0 to 26.03 (supported by OVN)": who vouches for it, OVN or a measurement of kiln's.
std::string title_of_upgrade(const std::string& from, const std::string& to);
/// Why kiln does not go from one release to the other by itself, or "": nobody vouches for it.
std::string why_unsupported(const std::string& from, const std::string& to);

/// Adds what to do where the way has come to a halt: no ovn-northd that is left can write to the databases,
/// and they wait for somebody before they are converted.
void add_upgrade_troubles(const Context& context, std::vector<Finding>& troubles);

/// upgrade_of(), computed once for each context.
const Upgrade& upgrade_in(const Context& context);

}  // namespace kiln::resources
