#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/version.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"

/// The way from one release of OVN to another while everything runs: who may do what next. The planner asks
/// these functions, the conditions of its steps ask them again from fresh facts, and rollout_test.cc goes
/// through all that can happen in between (docs/guarantees.md).

namespace kiln::resources {

/// Versions of schemas (ovsdb(5)), "7.11.0"; none for a database that the node has nothing to do with.
using Schemas = std::map<Database, std::string>;

/// What a node has reported of its release.
struct Report {
  HostName node;
  std::string silent;  ///< why it has not, or ""
  bool central = false;
  /// Upstream's versions of OVN's packages, "25.03.0": several where an upgrade was cut.
  std::set<std::string> packages;
  std::string openvswitch;        ///< the same of Open vSwitch, which has the servers of the databases
  std::set<std::string> servers;  ///< other versions of it that these still run
  Program northd = Program::none;
  bool is_northd_masked = false;  ///< it would not start again
  Program controller = Program::none;
  Schemas brings;  ///< that the packages of a central have
  /// Of the southbound, that the running ovn-controller was built for; of a central where that is another.
  Schemas controls;
  std::int64_t free_bytes = -1;            ///< where its databases are; negative: not known
  std::map<Database, std::int64_t> bytes;  ///< of their files
  bool operator==(const Report&) const = default;

  /// All packages are of the release; also where there are none.
  bool is_at(std::string_view release) const;
  std::string version() const { return packages.empty() ? "" : *packages.begin(); }
};

std::vector<Probe> probes_of_report(const HostName& node);
Report report_of(const HostName& node, bool central, const Facts& facts);

using kiln::upstream_version;
/// The same of a package on a host; "" where it is not there, or not known.
std::string upstream_version(const Facts& facts, const HostName& host, const std::string& package);

/// Why the node does not run this release, all of it, or "".
std::string why_not_ready(const Report& report, std::string_view release);

/// Why the node keeps the packages that it has, or "". The last central that still has those of before keeps
/// them until all others are ready, and nothing else keeps the conversions: before the databases are
/// converted no other ovn-northd can write to them, and one whose package is gone does not live through a
/// reboot. One that goes back to a release of before may: it writes to whatever the databases are of.
std::string why_not_upgraded(const std::vector<Report>& reports, const HostName& node,
                             std::string_view release);

/// The schema that the database gets next: the one after that which it has, of those that the packages of a
/// central bring; else the one that it has.
std::string next_schema(const std::vector<Report>& reports, Database database, const std::string& served);

/// Who has yet to report that it understands the schema.
std::vector<HostName> not_ready(const std::vector<Report>& reports, Database database,
                                const std::string& schema);

/// Why the database keeps the schema that it has, or "": every member has to report that it understands this
/// one, and every server has room for the conversion.
std::string why_not_converted(const std::vector<Report>& reports, Database database,
                              const std::string& schema);

/// Why the centrals' servers cannot have a conversion in their logs, or "": one of before Open vSwitch 3.5
/// does not start again with what a later one has written.
std::string why_servers_differ(const std::vector<Report>& reports);

/// One of them is later than what the databases have.
bool is_ahead(const Schemas& known, const Schemas& served);

/// The ovn-northd of the node's packages cannot write to databases with these schemas: it is kept from
/// starting, and the one that runs goes on.
bool is_northd_held(const Report& report, const Schemas& served);

/// Of the centrals that answer none has an ovn-northd that can write to databases with these schemas, and
/// none has the packages of one.
bool nobody_writes(const std::vector<Report>& reports, const Schemas& served);

}  // namespace kiln::resources
