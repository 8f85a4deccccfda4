#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "base/text.h"
#include "base/time_span.h"
#include "doctor/checks.h"
#include "pki/certificate.h"
#include "resources/central/central.h"
#include "resources/host/authority.h"
#include "resources/host/disk.h"
#include "resources/paths.h"
#include "survey/status_parts.h"

// Checks of `kiln doctor`: certificates, and room for the databases.

namespace kiln::doctor {
namespace {

constexpr std::int64_t kMiB = 1 << 20;

std::int64_t days_until(TimePoint then, TimePoint now) {
  return std::chrono::floor<std::chrono::days>(then - now).count();
}

/// The soonest end of any certificate that is well.
struct Soonest {
  std::optional<std::int64_t> days;
  void add(std::int64_t more) { days = std::min(days.value_or(more), more); }
};

void judge_leaf(const pki::Certificate& leaf, const HostName& host, const std::string& what,
                const Patient& patient, Examination& found, Soonest& soonest, const char* fix = kApply) {
  const TimePoint now = patient.now;
  const std::int64_t days = days_until(leaf.not_after, now);
  if (leaf.not_after < now)
    found.fail(host, fmt::format("{} expired {} days ago", what, -days), fix);
  else if (pki::due_for_renewal(leaf, now, read_time_span(patient.desired().ca.renew_before)))
    found.warn(host, fmt::format("{} expires in {} days and is due for renewal", what, days), fix);
  else
    soonest.add(days);
}

/// The certificate in a daemon's file, or nothing once that is said.
std::optional<pki::Certificate> read_file(const Patient& patient, const HostName& host, const FileLook& look,
                                          Examination& found) {
  if (note_unknown(patient, host, look, found)) return std::nullopt;
  const auto* file = patient.facts().seen<FileSeen>(host, look);
  if (!file) {
    found.fail(host, look.path + " does not exist", kApply);
    return std::nullopt;
  }
  auto certificate = pki::read_certificate(file->content);
  if (certificate) return *certificate;
  found.fail(host, look.path + ": " + certificate.error().text(), kApply);
  return std::nullopt;
}

/// What a server shows to those who connect, beside what is in its file.
void judge_served(const Patient& patient, const NodeSpec& node, const DaemonKind& daemon,
                  const std::optional<pki::Certificate>& file, Examination& found, Soonest& soonest) {
  const ServedCertificateLook look = resources::served_certificate_look(patient.desired(), node, daemon);
  const auto* unit = patient.facts().seen<UnitSeen>(node.name, UnitLook{daemon.unit});
  if (unit && unit->active_state != "active") return;  // another check
  if (note_unknown(patient, node.name, look, found)) return;
  const std::string at = resources::ssl_address(look.address, look.port);
  const auto* seen = patient.facts().seen<CertificateSeen>(node.name, look);
  const auto served = seen ? pki::read_certificate(seen->pem) : fail(ErrorCode::not_found, "no response");
  if (!served) {
    found.fail(node.name, at + ": " + served.error().text(), kApply);
    return;
  }
  const bool is_managed = resources::serves_managed_certificate(patient.desired(), daemon);
  constexpr std::int64_t kUnmanagedWarningDays = 14;  // `renew-before` does not apply to the user's own
  if (const auto days = days_until(served->not_after, patient.now);
      !is_managed && days > kUnmanagedWarningDays)
    return soonest.add(days);
  if (!is_managed)
    return judge_leaf(*served, node.name, "the certificate served at " + at, patient, found, soonest,
                      "renew the file that `certificate` in [provider] names");
  // The same as in the file is judged there.
  if (file && file->fingerprint == served->fingerprint) return;
  judge_leaf(*served, node.name, "the certificate served at " + at, patient, found, soonest);
  if (file)
    found.warn(node.name,
               fmt::format("the certificate served at {} differs from the one on disk (serial {}, not {})",
                           at, served->serial, file->serial),
               fmt::format("run `systemctl restart {}` on the host, one host at a time", daemon.unit));
}

void judge_authority(const Patient& patient, Examination& found) {
  // Where [ca] dir lacks it, what the hosts trust tells as much.
  const resources::KnownAuthority& known = *authority_in(patient.context);
  std::optional<pki::Certificate> authority;
  if (auto read = known.certificate(); !known.elsewhere.empty() && read)
    authority = *read;
  else
    authority = read_file(patient, kController, resources::authority_look(patient.desired().ca), found);
  if (!authority) return;
  const std::int64_t days = days_until(authority->not_after, patient.now);
  const std::string mend = patient.desired().ca.is_kilns()
                               ? "run `kiln apply --only renew` to renew it with the same key"
                               : "put the new CA into `[ca] dir`, then run `kiln apply --new-authority`";
  if (authority->not_after < patient.now)
    found.fail(kController, fmt::format("the CA expired {} days ago", -days), mend);
  else if (days < patient.desired().ca.leaf_lifetime_days)
    found.warn(kController,
               fmt::format(
                   "the CA expires in {} days, which is less than the lifetime of new certificates ({} days)",
                   days, patient.desired().ca.leaf_lifetime_days),
               mend);
}

}  // namespace

void judge_certificates(const Patient& patient, Examination& found) {
  Soonest soonest;
  judge_authority(patient, found);
  for (const NodeSpec* node : patient.desired().nodes_in_file_order()) {
    std::map<std::string, std::optional<pki::Certificate>> files;
    for (const std::string& daemon :
         survey::certified_daemons(patient.desired(), patient.placement(), patient.facts(), node->name)) {
      files[daemon] = read_file(patient, node->name, survey::certificate_look(daemon), found);
      if (files[daemon])
        judge_leaf(*files[daemon], node->name, "the certificate of " + daemon, patient, found, soonest);
    }
    for (const DaemonKind* daemon : resources::daemons_on(patient.desired(), patient.placement(), node->name))
      if (!daemon->ports.empty())
        judge_served(patient, *node, *daemon, files[daemon->certificate], found, soonest);
  }
  found.passed = soonest.days ? fmt::format("the next certificate expires in {} days", *soonest.days)
                              : "there are no certificates";
}

void judge_disk(const Patient& patient, Examination& found) {
  std::optional<std::int64_t> least;
  for (const HostName& host : patient.placement().centrals) {
    if (note_unknown(patient, host, HostLook{}, found)) continue;
    const auto* seen = patient.facts().seen<HostSeen>(host, HostLook{});
    if (!seen || seen->free_bytes < 0) continue;
    std::int64_t size = 0;
    for (const Database database : kClustered) {
      const FileLook file = resources::database_size_look(database);
      note_unknown(patient, host, file, found);
      if (const auto* there = patient.facts().seen<FileSeen>(host, file)) size += there->size;
    }
    least = std::min(least.value_or(seen->free_bytes), seen->free_bytes);
    // ovsdb-server compacts a database by writing it anew beside the old one.
    const std::string evidence = fmt::format("{} MiB are free for its databases, which take up {} MiB",
                                             seen->free_bytes / kMiB, (size + kMiB - 1) / kMiB);
    const std::string mend = "free some space in /var/lib/ovn; a server stops if it cannot write its log";
    if (!seen->has_free_inodes || !seen->is_writable)
      found.add(Health::fail, host,
                {{kDiskKind, host},
                 host,
                 resources::why_no_room(patient.facts(), host),
                 std::string(seen->is_writable ? "delete files on that file system"
                                               : "repair and remount that file system") +
                     "; a server needs a new file to compact its database"});
    else if (seen->free_bytes < std::max(resources::kLeastRoom, size))
      found.add(Health::fail, host, {{kDiskKind, host}, host, evidence, mend});
    else if (seen->free_bytes < std::max(512 * kMiB, 2 * size))
      found.warn(host, evidence, mend);
  }
  found.passed = fmt::format("at least {} MiB are free for each database", least.value_or(0) / kMiB);
}

/// A hole that a full disk has left is found by nobody before a server reads the file.
void judge_database_files(const Patient& patient, Examination& found) {
  for (const HostName& host : patient.placement().centrals)
    for (const Database database : kClustered) {
      const DatabaseCheckLook look{database};
      if (note_unknown(patient, host, look, found)) continue;
      const auto* seen = patient.facts().seen<TextSeen>(host, look);
      const std::size_t line = seen ? seen->text.find('\n') : std::string::npos;
      if (line == std::string::npos) continue;
      const std::string said(trim(seen->text.substr(line)));
      if (said.empty()) continue;
      found.warn(host,
                 fmt::format("`ovsdb-tool check-cluster` reports for a copy of {}: {}; the server logged: {}",
                             file_path(database), said, trim(seen->text.substr(0, line))),
                 fmt::format("before that server stops, run `ovn-appctl -t {} ovsdb-server/compact {}` on "
                             "the host to rewrite the file from memory",
                             control_path(database), schema_name(database)));
    }
  found.passed = "the database files show no damage from write errors";
}

std::vector<Probe> doctor_host_probes(const Desired& desired) {
  std::vector<Probe> probes = survey::certificate_probes(desired);
  for (Probe& probe : survey::served_certificate_probes(desired)) probes.push_back(std::move(probe));
  for (const auto& [name, node] : desired.nodes) {
    if (!node.auto_services && !node.has("central")) continue;
    for (const Database database : kClustered) {
      probes.push_back({name, resources::database_size_look(database)});
      probes.push_back({name, DatabaseCheckLook{database}});
    }
  }
  return probes;
}

}  // namespace kiln::doctor
