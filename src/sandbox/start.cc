#include "sandbox/start.h"

#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <thread>

#include "base/text.h"
#include "model/id.h"
#include "ovsdb/client.h"
#include "sandbox/network_events.h"
#include "sandbox/underlay.h"
#include "transport/process.h"

namespace kiln::sandbox {
namespace {

namespace fs = std::filesystem;

constexpr Duration kStartTimeout{60000};
constexpr Duration kStartPoll{10};

class Startup {
 public:
  Startup(const Sandbox& sandbox, const Installation& ovn, ProcessGroup& processes,
          std::string encap = "geneve")
      : sandbox_(sandbox), ovn_(ovn), processes_(processes), encap_(std::move(encap)) {
    for (const std::string prefix : {"OVS_", "OVN_"})
      for (const char* const name : {"RUNDIR", "LOGDIR", "DBDIR", "SYSCONFDIR"})
        variables_[prefix + name] = sandbox.directory;
    variables_["OVS_SYSLOG_METHOD"] = "null";
    // ovn-controller allocates and frees many small blocks for each match, and glibc caches only seven.
    variables_["GLIBC_TUNABLES"] = "glibc.malloc.tcache_count=4096";
  }

  Result<> run() {
    KILN_TRY(sandbox_.write_manifest());
    KILN_TRY(start_database(Database::northbound, "ovsdb-server-nb", "ovnnb_db"));
    KILN_TRY(start_database(Database::southbound, "ovsdb-server-sb", "ovnsb_db"));
    KILN_TRY(start_database(Database::open_vswitch, "ovsdb-server", "ovsdb-server"));
    KILN_TRY_ASSIGN(const auto northbound, connect(Database::northbound));
    KILN_TRY_ASSIGN(const auto southbound, connect(Database::southbound));
    KILN_TRY_ASSIGN(const auto local, connect(Database::open_vswitch));
    KILN_TRY(configure_chassis(*local, kSandboxChassis, "127.0.0.1", sandbox_));
    // Once the chassis has reached this nb_cfg, all the daemons have done their part.
    KILN_TRY(northbound->transact("OVN_Northbound", {ovsdb::Insert{"NB_Global", {{"nb_cfg", 1}}, {}, ""}},
                                  kStartTimeout));
    KILN_TRY(start("ovn-northd", {"--ovnnb-db=" + sandbox_.remote(Database::northbound),
                                  "--ovnsb-db=" + sandbox_.remote(Database::southbound)}));
    KILN_TRY(start_switch());
    // ovn-controller 23.03 crashes if the southbound database has no SB_Global row.
    KILN_TRY(wait_for_row("ovn-northd to fill the southbound database", *southbound,
                          {"SB_Global", {{"nb_cfg", "==", 1}}, {"nb_cfg"}}));
    KILN_TRY(start("ovn-controller", {sandbox_.remote(Database::open_vswitch)}));
    return wait_for_row("the chassis to register", *southbound,
                        {"Chassis_Private", {{"nb_cfg", "==", 1}}, {"nb_cfg"}});
  }

  /// Starts only a chassis, which joins the databases of `central`.
  Result<> run_chassis(const Sandbox& central, const std::string& name, const std::string& endpoint) {
    KILN_TRY(start_database(Database::open_vswitch, "ovsdb-server", "ovsdb-server"));
    KILN_TRY_ASSIGN(const auto local, connect(Database::open_vswitch));
    KILN_TRY(configure_chassis(*local, name, endpoint, central));
    KILN_TRY(start_switch());
    KILN_TRY(start("ovn-controller", {sandbox_.remote(Database::open_vswitch)}));
    KILN_TRY_ASSIGN(const auto southbound,
                    ovsdb::Client::connect(central.socket(Database::southbound), kStartTimeout));
    return wait_for_row("the chassis " + name + " to register", *southbound,
                        {"Chassis", {{"name", "==", name}}, {"name"}});
  }

 private:
  Result<> start_switch() {
    Result<> started;
    without_network_events([&] {
      started = start("ovs-vswitchd", {"--enable-dummy=system", "--disable-system", "--disable-system-route",
                                       sandbox_.remote(Database::open_vswitch)});
    });
    KILN_TRY(std::move(started));
    // ovn-controller would wait a second before it tries the bridge again.
    return wait_until("ovs-vswitchd to create br-int", [&] {
      std::error_code ignored;
      return fs::exists(sandbox_.directory + "/br-int.mgmt", ignored);
    });
  }

  Result<> wait_for_row(const std::string& what, ovsdb::Client& southbound,
                        const ovsdb::Select& select) const {
    return wait_until(what, [&] {
      const auto rows = southbound.transact("OVN_Southbound", {select}, kStartTimeout);
      return rows && !rows->front().rows.empty();
    });
  }

  Result<> start(const std::string& program, std::vector<std::string> arguments,
                 const std::string& daemon = "") {
    arguments.insert(arguments.begin(), {ovn_.programs.at(program), "--pidfile"});
    return processes_.spawn(arguments, variables_, sandbox_.log(daemon.empty() ? program : daemon));
  }

  /// `stem` is the name by which `ovn-appctl -t` finds the server.
  Result<> start_database(Database database, const std::string& daemon, const std::string& stem) {
    const std::string file = sandbox_.directory + '/' + std::string(short_name(database)) + ".db";
    KILN_TRY_ASSIGN(
        const transport::Ended created,
        transport::run_process({ovn_.programs.at("ovsdb-tool"), "create", file, ovn_.schemas.at(database)},
                               "", kStartTimeout));
    if (created.exit_code != 0)
      return fail(ErrorCode::failed, "cannot create " + file + ": " + std::string(trim(created.errors)));
    std::vector<std::string> arguments{"--pidfile=" + stem + ".pid",
                                       "--remote=punix:" + sandbox_.socket(database), file};
    if (database != Database::open_vswitch) arguments.push_back("--unixctl=" + stem + ".ctl");
    return start("ovsdb-server", arguments, daemon);
  }

  Result<> configure_chassis(ovsdb::Client& local, const std::string& name, const std::string& endpoint,
                             const Sandbox& central) const {
    const ovsdb::Value ids = ovsdb::Value::string_map({{"system-id", name},
                                                       {"hostname", name},
                                                       {"ovn-remote", central.remote(Database::southbound)},
                                                       {"ovn-encap-type", encap_},
                                                       {"ovn-encap-ip", endpoint},
                                                       {"ovn-bridge-datapath-type", "dummy"}});
    const ovsdb::Row bridge{{"name", "br-int"},
                            {"datapath_type", "dummy"},
                            {"fail_mode", "secure"},
                            {"ports", ovsdb::NamedUuid{"port"}},
                            {"other_config", ovsdb::Value::string_map({{"disable-in-band", "true"}})}};
    const ovsdb::Transaction rows{
        ovsdb::Insert{"Interface", {{"name", "br-int"}, {"type", "internal"}}, {}, "interface"},
        ovsdb::Insert{
            "Port", {{"name", "br-int"}, {"interfaces", ovsdb::NamedUuid{"interface"}}}, {}, "port"},
        ovsdb::Insert{"Bridge", bridge, {}, "bridge"},
        ovsdb::Insert{
            "Open_vSwitch", {{"external_ids", ids}, {"bridges", ovsdb::NamedUuid{"bridge"}}}, {}, ""}};
    KILN_TRY(local.transact("Open_vSwitch", rows, kStartTimeout));
    return {};
  }

  Result<std::unique_ptr<ovsdb::Client>> connect(Database database) const {
    Result<std::unique_ptr<ovsdb::Client>> client;
    KILN_TRY(wait_until("the server of " + std::string(schema_name(database)), [&] {
      client = ovsdb::Client::connect(sandbox_.socket(database), kStartTimeout);
      return client.has_value();
    }));
    return client;
  }

  /// Fails at once if a daemon dies.
  Result<> wait_until(const std::string& what, const std::function<bool()>& is_ready) const {
    while (!is_ready()) {
      KILN_TRY(sandbox_.check());
      if (deadline_.left() == Duration{0}) return fail(ErrorCode::timed_out, "timed out waiting for " + what);
      std::this_thread::sleep_for(kStartPoll);
    }
    return {};
  }

  const Sandbox& sandbox_;
  const Installation& ovn_;
  ProcessGroup& processes_;
  std::string encap_;
  Variables variables_;
  ovsdb::Deadline deadline_{kStartTimeout};
};

Result<FolderClaim> claim_directory(const std::string& directory) {
  if (::mkdir(directory.c_str(), 0700) != 0 && errno != EEXIST)
    return fail(ErrorCode::failed,
                "cannot create `" + directory + "`: " + std::generic_category().message(errno));
  KILN_TRY(check_private(directory));
  std::optional<FolderClaim> claim = FolderClaim::take(directory);
  if (!claim) return fail(ErrorCode::failed, "another kiln is starting this sandbox");
  return std::move(*claim);
}

Sandbox new_sandbox(const std::string& directory, const std::string& file, const Installation& ovn,
                    pid_t group) {
  return {directory, file, canonical_path("."), ovn.version, ovn.bin, group, own_pid_namespace()};
}

}  // namespace

Result<TemporarySandbox> start_temporary(const Installation& ovn, const Environment& environment,
                                         const std::string& encap) {
  const std::string directory =
      parent_directory(environment) + '/' + name_prefix() + "tmp" + hexadecimal(SystemRandom().bytes(5));
  // The group comes first, so that the directory never exists without a process that will remove it.
  KILN_TRY_ASSIGN(ProcessGroup processes, ProcessGroup::start(directory));
  KILN_TRY_ASSIGN(FolderClaim claim, claim_directory(directory));
  const Sandbox sandbox = new_sandbox(directory, "", ovn, processes.id());
  KILN_TRY(Startup(sandbox, ovn, processes, encap).run());
  return TemporarySandbox{sandbox, std::move(claim), std::move(processes)};
}

Result<FurtherChassis> start_further_chassis(const Sandbox& sandbox, const Installation& ovn,
                                             const std::string& name, int number, const std::string& encap) {
  const std::string directory = sandbox.directory + '/' + std::to_string(number);
  KILN_TRY_ASSIGN(ProcessGroup processes, ProcessGroup::start(directory));
  KILN_TRY(claim_directory(directory));
  const Sandbox files = new_sandbox(directory, "", ovn, processes.id());
  KILN_TRY(Startup(files, ovn, processes, encap).run_chassis(sandbox, name, tunnel_endpoint(number)));
  return FurtherChassis{number, files, std::move(processes)};
}

Result<Sandbox> start_detached(const std::string& file, const Installation& ovn,
                               const Environment& environment) {
  const std::string directory = directory_for(file, environment);
  KILN_TRY_ASSIGN(const FolderClaim claim, claim_directory(directory));
  if (new_sandbox(directory, "", ovn, 0).has_running_daemon())
    return fail(ErrorCode::failed, "this sandbox is already running");
  std::error_code error;
  for (fs::directory_iterator entry(directory, error), end; !error && entry != end; entry.increment(error))
    fs::remove_all(entry->path(), error);
  KILN_TRY_ASSIGN(ProcessGroup processes, ProcessGroup::start(directory));
  Sandbox sandbox = new_sandbox(directory, canonical_path(file), ovn, processes.id());
  KILN_TRY(Startup(sandbox, ovn, processes).run());
  KILN_TRY(processes.detach());
  return sandbox;
}

}  // namespace kiln::sandbox
