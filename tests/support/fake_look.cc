#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "model/relay.h"
#include "resources/daemon_status.h"
#include "support/fake_authority.h"
#include "support/fake_bgp.h"
#include "support/fake_clients.h"
#include "support/fake_cluster.h"
#include "support/fake_daemon.h"
#include "support/fake_firewall.h"
#include "support/fake_provider.h"
#include "support/fake_systemd.h"

// How the fake cluster answers each look.

namespace kiln::test {

namespace {

Fact see_upgrade(const FakeHost& host, const UpgradeLook& look) {
  std::string text;
  for (const std::string& package : look.packages) {
    const std::size_t equals = package.find('=');
    const auto there = host.packages.find(package.substr(0, equals));
    if (there == host.packages.end()) continue;
    const std::string release = package.substr(equals + 1);
    const std::string found = version_of(there->first, release);
    const bool is_other = !there->second.starts_with(release.substr(0, release.size() - 1));
    if (is_other || (look.newest && there->second != found))
      text += "Inst " + there->first + " [" + there->second + "] (" + found + " lab [amd64])\n";
  }
  return text.empty() ? Fact(Absent{}) : Fact(TextSeen{text});
}

/// The content of a copied file is its digest already.
Fact see_digests(const FakeHost& host, const DigestsLook& look) {
  std::string text;
  for (const auto& [path, file] : host.files) {
    if (std::ranges::count(look.paths, path) +
            std::ranges::count(look.paths, path.substr(0, path.rfind('/'))) ==
        0)
      continue;
    text += fmt::format(
        "{} {:o} {} {}\n", path.starts_with("/usr/local/lib/") ? file.content : pki::sha256(file.content),
        file.mode, !look.mark.empty() && file.content.contains(look.mark) ? "yes" : "no", path);
  }
  return TextSeen{text};
}

Fact see_release(const FakeHost& host) {
  ReleaseSeen seen;
  for (const char* unit : {"ovs-vswitchd.service", "ovsdb-server.service", "ovn-ovsdb-server-nb.service",
                           "ovn-ovsdb-server-sb.service", kRelayUnit})
    if (host.running(unit) && host.units.at(unit).program != program_of(host, unit)) seen.older.insert(unit);
  const auto ovn = host.packages.find("ovn-common");
  if (ovn == host.packages.end()) return seen;
  const auto program = [&](const std::string& unit) {
    if (!host.running(unit)) return Program::none;
    return host.units.at(unit).program == ovn->second ? Program::installed : Program::older;
  };
  seen.northd = program("ovn-northd.service");
  seen.controller = program("ovn-controller.service");
  if (host.packages.contains("ovn-central"))
    for (const Database database : kClustered) seen.schemas[database] = schema_of(database, ovn->second);
  else
    seen.controller_schema = schema_of(Database::southbound, ovn->second);
  return seen;
}

}  // namespace

Facts FakeCluster::look(const HostName& name, const std::vector<Look>& looks, Duration) {
  const std::lock_guard lock(mutex_);
  call_by(name);
  ++counters_.looks;
  Facts facts;
  const std::size_t heard = faults_.heard_of(looks.size());
  for (std::size_t at = 0; at < looks.size(); ++at) {
    oracle_.look(name, looks[at]);
    Fact fact = Unknown{"no route to host"};
    if (answers(name) && faults_.denies(name))
      fact = Unknown{"sudo: a password is required"};
    else if (answers(name) && at >= heard)
      fact = Unknown{"the answer ends before it"};
    else if (answers(name) && faults_.hides({name, looks[at]}))
      fact = Unknown{"exit code 1"};
    else if (answers(name))
      fact = see(name, looks[at]);
    facts.set({name, looks[at]}, std::move(fact));
  }
  return facts;
}

Fact FakeCluster::see_file(const FakeHost& host, const FileLook& look) const {
  const auto found = host.files.find(look.path);
  if (found == host.files.end()) return host.exists(look.path) ? Fact(FileSeen{}) : Fact(Absent{});
  const FakeFile& file = found->second;
  return FileSeen{.content = look.content ? file.content : "",
                  .mode = file.mode,
                  .owner = file.owner,
                  .group = file.owner,
                  .size = static_cast<std::int64_t>(file.content.size())};
}

Fact FakeCluster::see_host(const FakeHost& host) const {
  HostSeen seen;
  seen.hostname = host.name;
  seen.os_id = "debian";
  seen.os_codename = "trixie";
  seen.time_ms =
      std::chrono::duration_cast<Duration>(time_.now().time_since_epoch() + host.clock_skew).count();
  seen.free_bytes = 10'000'000'000;
  seen.boot_id = boot_id_of(host);
  seen.machine_id = host.machine_id;
  seen.ssh_address = host.ssh_address;
  for (const auto& [name, link] : host.links) seen.links.push_back(link.seen);
  return seen;
}

Fact FakeCluster::see_rows(const HostName& name, const RowsLook& look) {
  const FakeDatabase* data = nullptr;
  if (look.database == Database::open_vswitch) {
    const FakeHost& host = hosts_.at(name);
    if (!host.running("ovsdb-server.service")) return Absent{};
    data = &*host.switch_database;
  } else {
    FakeRaft& raft = this->raft(look.database);
    if (!raft.server_runs(name)) return Absent{};
    if (!raft.connected(name)) return Unknown{"the server is not connected to its cluster"};
    data = &raft.cluster_of(name)->data;
  }
  ovsdb::Table rows;
  for (const auto& [uuid, row] : data->table(look.table)) {
    ovsdb::Row& copy = rows[uuid];
    for (const std::string& wanted : look.columns)
      if (!column(row, wanted).empty()) copy[wanted] = column(row, wanted);
  }
  return RowsSeen(std::move(rows));
}

Fact FakeCluster::see(const HostName& name, const Look& look) {
  struct Visit {
    FakeCluster& cluster;
    const FakeHost& host;

    Fact operator()(const FileLook& of) const { return cluster.see_file(host, of); }
    Fact operator()(const UnitLook& of) const { return see_unit(host, of.unit); }
    Fact operator()(const PackageLook& of) const {
      const auto found = host.packages.find(of.package);
      return found == host.packages.end() ? Fact(Absent{}) : Fact(PackageSeen{found->second});
    }
    Fact operator()(const HostLook&) const { return cluster.see_host(host); }
    Fact operator()(const CardLook&) const { return Absent{}; }
    Fact operator()(const DatabaseFileLook& of) const {
      if (of.database == Database::open_vswitch)
        return host.switch_database ? Fact(DatabaseFileSeen{}) : Fact(Absent{});
      return cluster.raft(of.database).see_file(host.name);
    }
    Fact operator()(const DatabaseLogLook& of) const { return cluster.raft(of.database).see_log(host.name); }
    Fact operator()(const DatabaseCheckLook&) const { return Absent{}; }
    Fact operator()(const DatabaseLook& of) const {
      if (of.database != Database::open_vswitch) return cluster.raft(of.database).see_status(host.name);
      if (!host.running("ovsdb-server.service")) return Absent{};
      DatabaseSeen seen;
      seen.name = "Open_vSwitch";
      seen.model = "standalone";
      seen.connected = true;
      seen.leader = true;
      return seen;
    }
    Fact operator()(const RowsLook& of) const { return cluster.see_rows(host.name, of); }
    Fact operator()(const RaftLook& of) const { return cluster.raft(of.database).see_raft(host.name); }
    Fact operator()(const AppctlLook& of) const {
      if (of.command == "vlog/list")
        for (const DaemonKind& daemon : logged_daemons()) {
          const std::string unit(daemon.unit);
          if (daemon.target == of.target)
            return host.running(unit) ? Fact(TextSeen{list_levels(daemon, host.units.at(unit))})
                                      : Fact(Absent{});
        }
      if (of.target == "ovn-northd") return cluster.network_.northd_status(host.name);
      return host.running(of.target + ".service") ? Fact(TextSeen{"connected\n"}) : Fact(Absent{});
    }
    Fact operator()(const NamespaceLook& of) const {
      const auto found = host.namespaces.find(of.name);
      if (found == host.namespaces.end()) return Absent{};
      NamespaceSeen seen;
      for (const auto& [link_name, link] : found->second) seen.links.push_back(link.seen);
      return seen;
    }
    Fact operator()(const ServedCertificateLook& of) const { return cluster.network_.served_certificate(of); }
    Fact operator()(const PackagesLockLook&) const { return Absent{}; }
    Fact operator()(const ModesLook&) const { return TextSeen{}; }
    Fact operator()(const FolderLook& of) const {
      std::set<std::string> names;
      for (const auto& [path, file] : host.files)
        if (path.starts_with(of.path + '/'))
          names.insert(split(path.substr(of.path.size() + 1), '/').front());
      return TextSeen{join({names.begin(), names.end()}, "\n")};
    }
    Fact operator()(const DigestsLook& of) const { return see_digests(host, of); }
    Fact operator()(const HandshakeLook& of) const {
      for (const auto& [from, to] : cluster.network_.firewall)
        if (from == host.name && cluster.hosts_.at(to).has_address(of.address)) return Unknown{"no answer"};
      for (const auto& [other, server] : cluster.hosts_)
        if (server.has_address(of.address) && !admits(server, host, of.port)) return Unknown{"no answer"};
      const Fact served = cluster.network_.served_certificate({of.address, of.port});
      return std::holds_alternative<Seen>(served) ? Fact(TextSeen{}) : served;
    }
    Fact operator()(const RoleLook&) const { return Absent{}; }
    Fact operator()(const FirewalldLook&) const { return Absent{}; }
    Fact operator()(const WrongKeysLook&) const { return TextSeen{}; }
    Fact operator()(const VrfLook&) const { return see_vrf(host); }
    Fact operator()(const BgpLook& of) const { return see_bgp(host, of.daemon); }
    Fact operator()(const TrialLook&) const { return Unknown{"the fake has none"}; }
    Fact operator()(const SecretLook&) const { return Unknown{"the fake has none"}; }
    Fact operator()(const ProgramLook&) const {
      return TextSeen{std::string(64, 'a') + " kiln /usr/bin/kiln\n" + std::string(64, 'c') +
                      " ld.so /lib/ld.so\n"};
    }
    Fact operator()(const ProviderLook&) const {
      return see_provider(host, cluster.network_.provider_has_database(host));
    }
    Fact operator()(const IncusLook&) const { return see_incus(host); }
    Fact operator()(const RelayLook&) const { return cluster.network_.relay_status(host); }
    Fact operator()(const FirewallLook&) const { return see_firewall(host); }
    Fact operator()(const OtherSoftwareLook&) const { return TextSeen{}; }
    Fact operator()(const UnattendedLook&) const { return Absent{}; }
    Fact operator()(const ReleaseLook&) const { return see_release(host); }
    Fact operator()(const UpgradeLook& of) const { return see_upgrade(host, of); }
    Fact operator()(const PortsLook& of) const { return cluster.network_.ports(host.name, of); }
    Fact operator()(const ListenersLook&) const { return ListenersSeen{}; }
    Fact operator()(const StaleClientLook&) const { return Absent{}; }
    Fact operator()(const FlowsLook& of) const {
      if (host.running("ovs-vswitchd.service") && !of.every && !host.has_flows &&
          !host.running("ovn-controller.service"))
        return FlowsSeen{};
      return host.running("ovs-vswitchd.service") ? Fact(FlowsSeen{1, {"priority=0 actions=NORMAL"}, {}})
                                                  : Fact(Absent{});
    }
    Fact operator()(const LogLook&) const { return LogSeen{}; }
    Fact operator()(const PingLook& of) const { return cluster.network_.ping(host.name, of); }
  };
  return std::visit(Visit{*this, hosts_.at(name)}, look);
}

}  // namespace kiln::test
