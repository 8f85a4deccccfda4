#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "checks/compare/correspondence.h"
#include "checks/compare/pair_paths.h"
#include "checks/paths/analysis.h"
#include "checks/probes/classes.h"

namespace kiln::checks {

/// A node can be added, drained or removed without a change of the rows. `down` are those of --down.
bool have_other_chassis(const Versions<const Network*>& networks, const std::set<std::string>& down);

/// Finds the paths on which two versions of a network may treat a packet differently.
class ChangedPaths {
 public:
  /// The analyses must outlive it. With `everything`, every path counts as changed.
  ChangedPaths(const Versions<const Analysis*>& analyses, const std::set<std::string>& down, bool everything);

  /// False only if no path from or to this end has changed, unless the other end is near a change. It follows
  /// no path.
  bool may_reach(const End& end) const;
  bool may_have(const End& from, const End& to) const { return may_reach(from) || may_reach(to); }
  /// False only if each packet between the same ends meets the same rows in both versions.
  bool has(const PairPath& before, const PairPath& after) const;
  /// The same for a path of the earlier version.
  bool has(const PairPath& before) const;
  /// True if one of the switches and routers of this course may treat its packets differently.
  bool touches(const Course& course) const;
  /// True if something has changed on the switch of this host, or for an outside host anywhere.
  bool is_near(const EndVersions& host) const;

 private:
  void add_address(const Ip& ip);
  void add_rows_by_address(const Network& one, const Network& other, std::set<Uuid>& changed);
  void add_monitors(const Network& one, const Network& other, std::set<Uuid> changed);
  void add_rows(const Network& one, const Network& other);
  void add_acls(const Analysis& one, const Analysis& other);
  bool meets_changed_acl(const PairPath& path, const Analysis& analysis) const;
  bool touches_more_than_acls(const Course& course) const;
  void add_hosts(const Network& one, const Network& other);
  void add_containers(const Network& network);
  void add_rules(const Analysis& one, const Analysis& other);
  bool has_changed_end(const End& end) const;
  bool is_changed(const Uuid& datapath) const {
    return datapaths_.contains(datapath) || with_other_acls_.contains(datapath);
  }
  bool has_changed_address(const Ip& ip) const;
  bool find_changed_subnets(const Network& network);

  Versions<const Analysis*> analyses_;
  bool everything_;
  std::set<Uuid> datapaths_;
  /// For each version, the ACLs that only it has on each switch. They change only the packets that they
  /// match.
  std::map<const Analysis*, std::map<Uuid, std::vector<const Rule*>>> acls_;
  std::set<Uuid> with_other_acls_;
  std::set<std::string> changed_ports_;
  std::set<Uuid> by_address_;                      ///< those that differ only for `addresses_`
  std::set<std::pair<Number, Number>> addresses_;  ///< the value and the mask of each that has changed
  /// Set if all changes are on switches that no path passes on its way to another.
  bool is_confined_ = false;
  std::set<Prefix> subnets_;  ///< of those switches
  mutable std::map<End, bool> reached_;
};

}  // namespace kiln::checks
