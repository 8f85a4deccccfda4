#include "resources/central/rollout.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "base/version.h"
#include "resources/central/central.h"
#include "resources/daemon.h"
#include "resources/host/disk.h"

namespace kiln::resources {
namespace {

constexpr const char* kOvn[] = {"ovn-common", "ovn-central", "ovn-host"};
constexpr const char* kOpenvswitch = "openvswitch-common";

/// An ovsdb-server of before this one does not start again with what a later one has written at a conversion
/// (docs/guarantees.md).
constexpr std::string_view kServerOfToday = "3.5";

/// What a conversion writes beside the database's file: a copy, what that is converted to, and the server's
/// own log, in which before 3.5 every row comes once more.
constexpr std::int64_t kCopies = 3;

bool is_older(std::string_view version, std::string_view than) {
  return version_numbers(version) < version_numbers(than);
}

const Report* find(const std::vector<Report>& reports, const HostName& node) {
  const auto found = std::ranges::find(reports, node, &Report::node);
  return found == reports.end() ? nullptr : &*found;
}

/// Why this member does not understand the schema, or "".
std::string why_not_understood(const Report& report, Database database, const std::string& schema) {
  if (!report.silent.empty()) return report.node + " did not report its version (" + report.silent + ')';
  for (const Schemas* known : {&report.brings, &report.controls})
    if (const auto found = known->find(database); found != known->end() && is_older(found->second, schema))
      return report.node + " expects " + found->second;
  return "";
}

/// Which servers have no room for the conversion, or "".
std::string why_no_room(const std::vector<Report>& reports, Database database) {
  std::vector<std::string> full;
  for (const Report& report : reports) {
    const auto file = report.bytes.find(database);
    if (!report.central || report.free_bytes < 0 || file == report.bytes.end()) continue;
    const std::int64_t needed = kLeastRoom + kCopies * file->second;
    if (report.free_bytes < needed)
      full.push_back(fmt::format("{} has {} MiB free in /var/lib/ovn and needs {} MiB", report.node,
                                 report.free_bytes >> 20, needed >> 20));
  }
  return full.empty() ? "" : "there is not enough disk space for the conversion: " + join(full, ", ");
}

}  // namespace

std::vector<Probe> probes_of_report(const HostName& node) {
  std::vector<Probe> probes = {{node, ReleaseLook{}},
                               {node, PackageLook{kOpenvswitch}},
                               {node, UnitLook{kNorthdUnit}},
                               {node, HostLook{}}};
  for (const Database database : kClustered) probes.push_back({node, database_size_look(database)});
  for (const char* package : kOvn) probes.push_back({node, PackageLook{package}});
  return probes;
}

Report report_of(const HostName& node, bool central, const Facts& facts) {
  Report report;
  report.node = node;
  report.central = central;
  for (const Probe& probe : probes_of_report(node))
    if (auto why = facts.unknown(node, probe.look)) {
      report.silent = std::move(*why);
      return report;
    }
  for (const char* package : kOvn)
    if (std::string version = upstream_version(facts, node, package); !version.empty())
      report.packages.insert(std::move(version));
  report.openvswitch = upstream_version(facts, node, kOpenvswitch);
  report.is_northd_masked = is_masked(facts.seen<UnitSeen>(node, UnitLook{kNorthdUnit}));
  if (const auto* seen = facts.seen<ReleaseSeen>(node, ReleaseLook{})) {
    report.servers = seen->servers;
    report.northd = seen->northd;
    report.controller = seen->controller;
    if (central) report.brings = seen->schemas;
    // A chassis may have the packages of a central, whose schemas are those that its ovn-controller knows.
    const auto southbound = seen->schemas.find(Database::southbound);
    if (!central && southbound != seen->schemas.end() &&
        facts.seen<PackageSeen>(node, PackageLook{"ovn-host"}))
      report.controls = {*southbound};
    if (!seen->controller_schema.empty()) report.controls[Database::southbound] = seen->controller_schema;
  }
  if (const auto* seen = facts.seen<HostSeen>(node, HostLook{})) report.free_bytes = seen->free_bytes;
  for (const Database database : kClustered)
    if (const auto* seen = facts.seen<FileSeen>(node, database_size_look(database)))
      report.bytes[database] = seen->size;
  return report;
}

std::string upstream_version(const Facts& facts, const HostName& host, const std::string& package) {
  const auto* seen = facts.seen<PackageSeen>(host, PackageLook{package});
  return seen ? upstream_version(seen->version) : "";
}

bool Report::is_at(std::string_view release) const {
  return std::ranges::all_of(packages,
                             [&](const std::string& version) { return is_of_release(version, release); });
}

std::string why_not_ready(const Report& report, std::string_view release) {
  if (!report.silent.empty()) return report.node + " did not report its version (" + report.silent + ')';
  if (!report.is_at(release)) return report.node + " has OVN " + report.version();
  return report.controller == Program::older
             ? "ovn-controller on " + report.node + " still runs the previous release"
             : "";
}

std::string why_not_upgraded(const std::vector<Report>& reports, const HostName& node,
                             std::string_view release) {
  const Report* const own = find(reports, node);
  if (!own || !own->central) return "";
  if (!own->is_at(release) && is_older(release, own->version())) return "";
  const auto stays = [](const Report& of) { return of.northd != Program::none && !of.is_northd_masked; };
  std::vector<std::string> missing;
  for (const Report& other : reports) {
    if (other.node == node) continue;
    // One of a release between the two may not be able to write.
    const bool writes_too = release_of(other.version()) <= release_of(own->version());
    if (other.central && !other.is_at(release) && ((stays(other) && writes_too) || !stays(*own))) return "";
    if (std::string why = why_not_ready(other, release); !why.empty()) missing.push_back(std::move(why));
  }
  for (const Database database : kClustered)
    if (std::string why = why_no_room(reports, database); !why.empty()) missing.push_back(std::move(why));
  if (std::string why = why_servers_differ(reports); !why.empty()) missing.push_back(std::move(why));
  if (missing.empty()) return "";
  return "this node is upgraded last, because it has the only ovn-northd that can still write to the "
         "unconverted databases: " +
         join(missing, ", ");
}

std::string next_schema(const std::vector<Report>& reports, Database database, const std::string& served) {
  std::string next = served;
  for (const Report& report : reports) {
    const auto brought = report.brings.find(database);
    if (brought == report.brings.end() || !is_older(served, brought->second)) continue;
    if (next == served || is_older(brought->second, next)) next = brought->second;
  }
  return next;
}

std::vector<HostName> not_ready(const std::vector<Report>& reports, Database database,
                                const std::string& schema) {
  std::vector<HostName> nodes;
  for (const Report& report : reports)
    if (!why_not_understood(report, database, schema).empty()) nodes.push_back(report.node);
  return nodes;
}

std::string why_not_converted(const std::vector<Report>& reports, Database database,
                              const std::string& schema) {
  std::vector<std::string> missing;
  for (const Report& report : reports)
    if (std::string why = why_not_understood(report, database, schema); !why.empty())
      missing.push_back(std::move(why));
  if (missing.empty()) {
    std::string why = why_servers_differ(reports);
    return why.empty() ? why_no_room(reports, database) : why;
  }
  return "not every node supports schema " + schema + " yet: " + join(missing, ", ");
}

std::string why_servers_differ(const std::vector<Report>& reports) {
  std::vector<std::string> older;
  std::vector<std::string> others;
  for (const Report& report : reports) {
    if (!report.central || report.openvswitch.empty()) continue;
    const auto add = [&](const char* how, const std::string& version) {
      (is_older(version, kServerOfToday) ? older : others).push_back(report.node + how + version);
    };
    add(" has ", report.openvswitch);
    for (const std::string& version : report.servers) add(" still runs ", version);
  }
  if (older.empty() || others.empty()) return "";
  return "an ovsdb-server older than Open vSwitch " + std::string(kServerOfToday) +
         " crashes on data that a newer one writes: " + join(older, ", ") + "; " + join(others, ", ") +
         "; all central nodes need the newer release first (`ovs` in [packages])";
}

bool is_ahead(const Schemas& known, const Schemas& served) {
  return std::ranges::any_of(known, [&](const auto& schema) {
    const auto has = served.find(schema.first);
    return has != served.end() && !has->second.empty() && is_older(has->second, schema.second);
  });
}

bool is_northd_held(const Report& report, const Schemas& served) {
  return is_ahead(report.brings, served);
}

bool nobody_writes(const std::vector<Report>& reports, const Schemas& served) {
  std::size_t held = 0;
  for (const Report& report : reports) {
    if (!report.central || !report.silent.empty()) continue;
    if (report.northd == Program::older || !is_northd_held(report, served)) return false;
    ++held;
  }
  return held > 0;
}

}  // namespace kiln::resources
