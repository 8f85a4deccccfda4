#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checks/compare/changed_paths.h"
#include "checks/compare/correspondence.h"
#include "checks/paths/analysis.h"

namespace kiln::checks {

/// Collects the differences between two versions of a network whose effect the probes do not show.
class Uncompared {
 public:
  /// The analyses must outlive it.
  explicit Uncompared(Versions<const Analysis*> analyses);

  /// Adds the settings that do not decide a connection, such as those of DHCP.
  void add_settings(const std::vector<PortVersions>& ports);
  /// For a release on which DNS records open every UDP port: adds the switches that get their first ones.
  void add_dns_exemptions(const std::vector<PortVersions>& ports);
  /// Adds DHCP if the rows treat that of this host differently now, and collects such echoes to its routers.
  void add_services_of_ovn(const EndVersions& host, bool has_changed_echo);
  /// Collects those to the routers that this echo probe passes, or can meet on a physical network. Both
  /// versions have it.
  void add_routers_on_way(const Versions<const Probe*>& echo, const ChangedPaths& changed);
  /// The collected echoes, in the same order for both versions. Only packets tell whether a result differs.
  const Versions<std::vector<Probe>>& echoes() const { return echoes_; }
  void add_changed_echo(const End& host);
  /// Names the rules that may shift which connections of this probe work: those that apply differently now
  /// and, unless both versions were sent the same variants, those that tell the variants apart.
  std::string unprobed_rules_of(const Versions<const Probe*>& probe, bool has_same_variants) const;
  /// Takes note of the changed rules that this probe can meet.
  void cover(const Versions<const Probe*>& probe);
  /// Adds the rules that treat other protocols between the ends of this echo probe differently now. `opened`
  /// and `closed` tell whether the comparison lists traffic of this pair.
  void add_other_protocols(const Versions<const Probe*>& echo, bool opened, bool closed);

  /// One line for each kind of difference.
  std::vector<std::string> lines() const;

 private:
  void add_rows(const std::string& table, const Versions<Uuid>& row);
  void add_echo_to_router(const Versions<End>& host, const Ip& ip);
  void add_names(const std::vector<PortVersions>& ports);

  Versions<const Analysis*> analyses_;
  Versions<const Network*> networks_;
  std::set<std::pair<End, Uuid>>
      pinged_;  ///< hosts, each with a router or with nil for the physical networks
  std::map<Versions<std::string>, std::set<End>>
      hosts_by_rules_;  ///< one echo stands for those with its rules
  Versions<std::vector<Probe>> echoes_;
  Versions<std::set<const Rule*>> unmet_;                     ///< the changed rules that no probe has met
  std::map<std::string, std::set<std::string>> differences_;  ///< the rows for each kind
};

}  // namespace kiln::checks
