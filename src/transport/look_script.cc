#include "transport/look_script.h"

#include <algorithm>
#include <charconv>

#include "base/number.h"
#include "base/quote.h"
#include "base/text.h"
#include "model/logging.h"
#include "model/relay.h"
#include "transport/acl_log_look.h"
#include "transport/exchange_pl_page.h"
#include "transport/parse.h"
#include "transport/shell.h"

namespace kiln::transport {
namespace {

constexpr const char* kCut = "the host's response was truncated";

/// A function of src/transport/shell, the files that it needs, and its words as quote_words() has them.
struct Call {
  std::vector<const char*> files;
  std::string function;
  std::string words;
};

/// Collects sections (sections.sh): each is a call whose output and exit code are read by a function.
class Builder {
 public:
  Builder(HostName host, std::string nonce) : host_(std::move(host)), nonce_(std::move(nonce)) {}

  /// Of a section that is larger than `most` MiB nothing is read but that.
  void add(const Call& call, const LookScript::Read& read, std::size_t most = 4) {
    for (const char* file : call.files)
      if (std::ranges::find(shell_, file) == shell_.end()) shell_.push_back(file);
    script_.text +=
        "look " + std::to_string(script_.sections.size()) + ' ' + call.function + call.words + '\n';
    script_.sections.push_back([read, most](const std::string& output, int code, Facts& facts) {
      if (output.size() <= most << 20) return read(output, code, facts);
      read("the response is larger than " + std::to_string(most) + " MiB", 1, facts);
    });
  }

  /// One look, one section; `read` says what the fact is.
  void add_look(const Look& look, const Call& call, const std::function<Fact(const std::string&, int)>& read,
                std::size_t most = 4) {
    const auto set = [probe = Probe{host_, look}, read](const std::string& output, int code, Facts& facts) {
      facts.set(probe, read(output, code));
    };
    add(call, set, most);
  }

  LookScript take(std::vector<Look> looks) {
    script_.looks = std::move(looks);
    std::string shell = shell::environment;
    for (const char* file : shell_) shell += file;
    // Read whole before anything runs: a connection that is cut leaves nothing half done.
    script_.text = "{\n" + shell + "begin_looks " + nonce_ + '\n' + script_.text + "exit 0\n}\n";
    return std::move(script_);
  }

  const HostName& host() const { return host_; }

 private:
  HostName host_;
  std::string nonce_;
  LookScript script_;
  std::vector<const char*> shell_ = {shell::sections};  ///< files that are sent
};

/// Those whose content is read come first.
void add_files(Builder& builder, std::vector<FileLook> looks) {
  if (looks.empty()) return;
  const auto others = std::ranges::stable_partition(looks, &FileLook::content);
  std::string words =
      quote_words({std::to_string(kMostOfFile), std::to_string(std::ssize(looks) - std::ssize(others))});
  for (const FileLook& look : looks) words += quote_words({look.path});
  builder.add(
      {{shell::look_files}, "look_at_files", words},
      [host = builder.host(), looks](const std::string& output, int code, Facts& facts) {
        read_files(host, looks, output, code, facts);
      },
      64);
}

void add_units(Builder& builder, const std::vector<UnitLook>& looks) {
  if (looks.empty()) return;
  std::string words;
  for (const UnitLook& look : looks) words += quote_words({look.unit});
  builder.add({{shell::look_units}, "look_at_units", words},
              [host = builder.host(), looks](const std::string& output, int code, Facts& facts) {
                read_units(host, looks, output, code, facts);
              });
}

void add_packages(Builder& builder, const std::vector<PackageLook>& looks) {
  if (looks.empty()) return;
  std::string words;
  for (const PackageLook& look : looks) words += quote_words({look.package});
  builder.add({{shell::look_packages}, "look_at_packages", words},
              [host = builder.host(), looks](const std::string& output, int code, Facts& facts) {
                read_packages(host, looks, output, code, facts);
              });
}

/// What tells whether the database's server runs.
std::string server_words(Database database) {
  return quote_words({socket_path(database), pid_path(database)});
}

/// The tables that hold rows in a database which nobody has used yet: ovn-northd and ovn-ctl make them.
std::string own_tables(Database database) {
  if (database == Database::open_vswitch) return "";
  return database == Database::southbound
             ? "SB_Global|Connection|SSL|RBAC_Role|RBAC_Permission|DHCP_Options|DHCPv6_Options|Address_Set"
             : "NB_Global|Connection|SSL";
}

/// Where the database's server logs to.
std::string log_words(Database database) {
  const auto daemon = std::ranges::find(logged_daemons(), server_unit(database), &DaemonKind::unit);
  return quote_words({daemon->file, daemon->unit});
}

Call database_file_call(Database database) {
  return {{shell::server_runs, shell::look_databases},
          "look_at_database_file",
          quote_words({file_path(database)}) + server_words(database) + log_words(database) +
              quote_words({own_tables(database)})};
}

Call database_damage_call(Database database) {
  return {{shell::server_runs, shell::copy_folder, shell::look_database_check},
          "look_at_database_damage",
          quote_words({file_path(database)}) + server_words(database) + log_words(database)};
}

Call member_call(Database database) {
  return {
      {shell::server_runs, shell::look_daemons},
      "look_at_member",
      quote_words({control_path(database)}) + server_words(database) + quote_words({schema_name(database)})};
}

Call daemon_call(const AppctlLook& look) {
  const bool by_path = look.target.starts_with('/');  // of its control socket, with the pid file beside it
  const bool of_ovn = look.target.starts_with("ovn-") || look.target.starts_with("/run/ovn/");
  const std::string pid_file =
      by_path ? look.target.substr(0, look.target.rfind('.')) + ".pid"
              : std::string(of_ovn ? "/run/ovn/" : "/run/openvswitch/") + look.target + ".pid";
  return {{shell::server_runs, shell::look_daemons},
          "look_at_daemon",
          quote_words({pid_file, of_ovn ? "ovn-appctl" : "ovs-appctl", look.target}) +
              quote_words(split(look.command, ' '))};
}

Call stale_client_call(const StaleClientLook& look) {
  const DaemonKind& daemon = *find_daemon(look.daemon);
  const std::string prefix = daemon.client_of.size() > 1 ? std::string(short_name(look.database)) + '-' : "";
  return {{shell::look_stale_client},
          "look_at_stale_client",
          quote_words({daemon.target, daemon.file, std::to_string(client_port(look.database)),
                       prefix + "connection-status"})};
}

Call log_call(const LogLook& look) {
  const DaemonKind* const daemon = find_daemon(look.daemon);
  if (look.only_warnings)
    return {{shell::look_warnings}, "look_at_warnings", quote_words({daemon ? daemon->file : ""})};
  const std::size_t colon = look.file_cursor.find(':');
  return {{shell::look_log},
          "look_at_log",
          quote_words({daemon ? daemon->unit : "", daemon ? daemon->file : "", std::to_string(look.most),
                       look.since_ms > 0 ? std::to_string(look.since_ms / 1000) : "", look.journal_cursor,
                       look.file_cursor.substr(0, colon),
                       colon == std::string::npos ? "0" : look.file_cursor.substr(colon + 1)})};
}

Call acl_log_call(const LogLook& look) {
  const DaemonKind& daemon = *find_daemon("ovn-controller");
  return {{shell::look_acl_log},
          "look_at_acl_log",
          acl_log_words(look, std::string(daemon.unit), std::string(daemon.file))};
}

Call listeners_call() {
  std::string words;
  for (const Database database : kClustered)
    words += quote_words({short_name(database), pid_path(database), "ovn-appctl", control_path(database)});
  words += quote_words({"ovsdb-server", pid_path(Database::open_vswitch), "ovs-appctl", "ovsdb-server"});
  words += quote_words({kRelayService, kRelayPidPath, "ovs-appctl", kRelayControlPath});
  return {{shell::look_listeners}, "look_at_listeners", words};
}

Call certificate_call(const ServedCertificateLook& look) {
  const bool v6 = look.address.find(':') != std::string::npos;
  return {{shell::look_network},
          "look_at_certificate",
          quote_words({(v6 ? '[' + look.address + ']' : look.address) + ':' + std::to_string(look.port)})};
}

Call handshake_call(const HandshakeLook& look) {
  const std::string host = look.address.contains(':') ? '[' + look.address + ']' : look.address;
  return {{shell::look_network},
          "look_at_handshake",
          quote_words({"ssl:" + host + ':' + std::to_string(look.port), look.holder})};
}

Call relay_call(const RelayLook& look) {
  const std::string host = look.address.contains(':') ? '[' + look.address + ']' : look.address;
  return {{shell::look_network, shell::look_relay},
          "look_at_relay",
          quote_words({kRelaySocketPath, "ssl:" + host + ':' + std::to_string(kRelayPort)})};
}

Call ports_call(const PortsLook& look) {
  std::string words = quote_words({look.address});
  for (const int port : look.ports) words += ' ' + std::to_string(port);
  return {{shell::look_network}, "look_at_ports", words};
}

Call ping_call(const PingLook& look) {
  return {{shell::look_network},
          "ping_from",
          quote_words({look.network_namespace, look.target, std::to_string(look.count)})};
}

Call trial_call(const TrialLook& look) {
  if (look.name == "exchange")
    return {{}, "perl", quote_words({"-e", page::exchange_pl, "--"}) + quote_words(look.arguments)};
  if (look.name == "exchange_in")  // the first argument is a network namespace
    return {{},
            "ip",
            quote_words({"netns", "exec", look.arguments.front(), "perl", "-e", page::exchange_pl, "--"}) +
                quote_words(std::vector(look.arguments.begin() + 1, look.arguments.end()))};
  return {{shell::trials_daemons, shell::trials_packets}, "try_" + look.name, quote_words(look.arguments)};
}

/// By the kernel, while it is read.
bool is_made_up(const FileLook& look) {
  return look.path.starts_with("/proc/");
}

void add_look(Builder& builder, const Look& look) {
  if (const auto* file = std::get_if<FileLook>(&look); file && is_made_up(*file))
    builder.add_look(
        look,
        {{shell::look_files}, "look_at_made_up_file", quote_words({file->path, std::to_string(kMostOfFile)})},
        read_made_up_file);
  if (std::holds_alternative<HostLook>(look))
    builder.add_look(look, {{shell::os_release, shell::look_host}, "look_at_host", ""}, read_host);
  if (std::holds_alternative<CardLook>(look))
    builder.add_look(look, {{shell::look_host}, "look_at_card", ""}, read_card);
  if (const auto* file = std::get_if<DatabaseFileLook>(&look))
    builder.add_look(look, database_file_call(file->database), read_database_file);
  if (const auto* log = std::get_if<DatabaseLogLook>(&look))
    builder.add_look(look,
                     {{shell::server_runs, shell::look_databases},
                      "look_at_database_log",
                      quote_words({file_path(log->database)})},
                     read_database_log);
  if (const auto* check = std::get_if<DatabaseCheckLook>(&look))
    builder.add_look(look, database_damage_call(check->database), read_text);
  if (const auto* raft = std::get_if<RaftLook>(&look))
    builder.add_look(look, member_call(raft->database), read_raft);
  if (const auto* appctl = std::get_if<AppctlLook>(&look))
    builder.add_look(look, daemon_call(*appctl), read_text);
  if (const auto* client = std::get_if<StaleClientLook>(&look))
    builder.add_look(look, stale_client_call(*client), read_text);
  if (const auto* name = std::get_if<NamespaceLook>(&look))
    builder.add_look(look, {{shell::look_network}, "look_at_namespace", quote_words({name->name})},
                     read_namespace);
  if (const auto* served = std::get_if<ServedCertificateLook>(&look))
    builder.add_look(look, certificate_call(*served), read_served);
  if (const auto* log = std::get_if<LogLook>(&look); log && log->daemon == kAclLog)
    builder.add_look(look, acl_log_call(*log), read_text, 64);
  else if (log)
    builder.add_look(
        look, log_call(*log),
        [log = *log](const std::string& output, int code) { return read_log(log, output, code); }, 64);
  if (const auto* flows = std::get_if<FlowsLook>(&look))
    builder.add_look(
        look,
        {{shell::look_flows}, "look_at_flows", quote_words({flows->bridge, flows->every ? "every" : ""})},
        read_flows);
  if (std::holds_alternative<PackagesLockLook>(look))
    builder.add_look(look, {{shell::look_packages}, "look_at_packages_lock", ""}, read_text);
  if (const auto* upgrade = std::get_if<UpgradeLook>(&look))
    builder.add_look(look,
                     {{shell::look_packages},
                      "look_at_upgrade",
                      quote_words({upgrade->newest ? "newest" : ""}) + quote_words(upgrade->packages)},
                     read_text);
  if (std::holds_alternative<ModesLook>(look))
    builder.add_look(look, {{shell::look_modes}, "look_at_modes", ""}, read_text);
  if (const auto* at = std::get_if<FolderLook>(&look))
    builder.add_look(look, {{shell::look_files}, "look_at_folder", quote_words({at->path})}, read_text);
  if (const auto* at = std::get_if<DigestsLook>(&look))
    builder.add_look(
        look, {{shell::look_files}, "look_at_digests", quote_words({at->mark}) + quote_words(at->paths)},
        read_text);
  if (const auto* at = std::get_if<RoleLook>(&look))
    builder.add_look(look, {{shell::look_network}, "look_at_role", quote_words({at->address})}, read_text);
  if (const auto* at = std::get_if<HandshakeLook>(&look))
    builder.add_look(look, handshake_call(*at), read_handshake);
  if (std::holds_alternative<FirewalldLook>(look))
    builder.add_look(look, {{shell::firewalld}, "look_at_firewalld", ""}, read_text);
  if (std::holds_alternative<WrongKeysLook>(look))
    builder.add_look(look, {{shell::look_modes}, "look_at_keys", ""}, read_text);
  if (const auto* at = std::get_if<VrfLook>(&look))
    builder.add_look(look, {{shell::look_bgp}, "look_at_vrf", quote_words({std::to_string(at->table)})},
                     read_text);
  if (const auto* at = std::get_if<BgpLook>(&look))
    builder.add_look(look, {{shell::bgp_daemon, shell::look_bgp}, "look_at_bgp", quote_words({at->daemon})},
                     read_text);
  if (const auto* at = std::get_if<ProviderLook>(&look))
    builder.add_look(look,
                     {{shell::provider},
                      "look_at_provider",
                      quote_words({at->address, std::to_string(at->port), at->program})},
                     read_text);
  if (std::holds_alternative<IncusLook>(look))
    builder.add_look(look, {{shell::clients}, "look_at_incus", ""}, read_text);
  if (const auto* at = std::get_if<RelayLook>(&look)) builder.add_look(look, relay_call(*at), read_text);
  if (std::holds_alternative<FirewallLook>(look))
    builder.add_look(look, {{shell::look_firewall}, "look_at_firewall", ""}, read_text);
  if (std::holds_alternative<OtherSoftwareLook>(look))
    builder.add_look(look, {{shell::look_other_software}, "look_at_other_software", " /etc"}, read_text);
  if (std::holds_alternative<UnattendedLook>(look))
    builder.add_look(look, {{shell::look_packages}, "look_at_unattended", ""}, read_text);
  if (std::holds_alternative<ReleaseLook>(look))
    builder.add_look(look,
                     {{shell::look_release},
                      "look_at_release",
                      quote_words({schema_path(Database::northbound), schema_path(Database::southbound)})},
                     read_release);
  if (const auto* ports = std::get_if<PortsLook>(&look))
    builder.add_look(look, ports_call(*ports), [ports = ports->ports](const std::string& output, int code) {
      return read_ports(ports, output, code);
    });
  if (std::holds_alternative<ListenersLook>(look)) builder.add_look(look, listeners_call(), read_listeners);
  if (const auto* trial = std::get_if<TrialLook>(&look))
    builder.add_look(look, trial_call(*trial), read_text);
  if (const auto* ping = std::get_if<PingLook>(&look)) builder.add_look(look, ping_call(*ping), read_ping);
}

}  // namespace

LookScript make_look_script(const HostName& host, const std::vector<Look>& looks, const std::string& nonce) {
  Builder builder(host, nonce);
  std::vector<FileLook> files;
  std::vector<UnitLook> units;
  std::vector<PackageLook> packages;
  std::vector<Look> answered;
  for (const Look& look : looks) {
    if (const auto* file = std::get_if<FileLook>(&look); file && !is_made_up(*file)) files.push_back(*file);
    if (const auto* unit = std::get_if<UnitLook>(&look)) units.push_back(*unit);
    if (const auto* package = std::get_if<PackageLook>(&look)) packages.push_back(*package);
    const bool by_client =
        std::holds_alternative<DatabaseLook>(look) || std::holds_alternative<RowsLook>(look);
    if (by_client) continue;
    answered.push_back(look);
    add_look(builder, look);
  }
  add_units(builder, units);
  add_packages(builder, packages);
  add_files(builder, std::move(files));
  return builder.take(std::move(answered));
}

Facts read_look_output(const HostName& host, const LookScript& script, const std::string& nonce,
                       const std::string& output) {
  Facts facts;
  for (const Look& look : script.looks) facts.set({host, look}, Unknown{kCut});
  const std::string begin = nonce + ' ';
  // What stands behind the last newline was cut.
  for (std::size_t at = 0, end = 0; (end = output.find('\n', at)) != std::string::npos; at = end + 1) {
    const std::string_view line(output.data() + at, end - at);
    if (!line.starts_with(begin) || std::ranges::count(line, ' ') > 2) continue;
    const std::vector<std::string> words = split(line, ' ');
    std::size_t section = script.sections.size();
    if (words.size() == 2) std::from_chars(words[1].data(), words[1].data() + words[1].size(), section);
    if (section >= script.sections.size()) continue;
    const std::string ends = '\n' + nonce + ' ' + words[1] + " ends ";
    const std::size_t last = output.find(ends, end + 1);
    const std::size_t line_end = last == std::string::npos ? last : output.find('\n', last + ends.size());
    if (line_end == std::string::npos) break;
    const std::size_t code_at = last + ends.size();
    if (const int code = number_in<int>(output.substr(code_at, line_end - code_at)).value_or(-1); code >= 0)
      script.sections[section](output.substr(end + 1, last - end - 1), code, facts);
    end = line_end;
  }
  return facts;
}

}  // namespace kiln::transport
