#include "transport/action_script.h"

#include <fmt/format.h>

#include "base/assert.h"
#include "base/quote.h"
#include "base/text.h"
#include "transport/shell.h"

namespace kiln::transport {
namespace {

/// The whole script is one group, so that the shell has read all of it before it does anything.
std::string script(const std::string& body) {
  return std::string("{\n") + shell::environment + "set -eu\n" + body + "\nexit 0\n}\n";
}

std::string write_body(const std::string& path, const std::string& content, unsigned mode) {
  return std::string(shell::write_file) + "write_file" +
         quote_words({path, fmt::format("{:o}", mode), escape_for_printf(content)});
}

std::string install_packages(const InstallPackages& action) {
  KILN_ASSERT(!action.hold.empty());
  return std::string(shell::install_packages) + "install_packages" + quote_words(action.hold) + " --" +
         quote_words(action.packages);
}

/// A call of a function of database_files.sh.
std::string database_files(const std::string& call) {
  return std::string(shell::server_runs) + shell::database_files + call;
}

/// The file, and what tells whether its server runs.
std::string served_file(Database database) {
  return quote_words({file_path(database), socket_path(database), pid_path(database)});
}

std::string join_database(const JoinDatabase& action) {
  return database_files(
      "join_database" +
      quote_words({file_path(action.database), schema_name(action.database), action.local_address}) +
      quote_words(action.remote_addresses));
}

/// Calls a function of members.sh; `more` are its words behind the first two.
std::string ask_member(const std::string& function, Database database, const std::string& more) {
  return shell::members + function + quote_words({control_path(database), schema_name(database)}) + more;
}

std::string appctl(const Appctl& action) {
  const bool ends =
      !action.arguments.empty() && action.arguments.front() == "exit";  // the second time nobody answers
  const bool of_ovn = action.target.starts_with("ovn-") || action.target.starts_with("/run/ovn/");
  return std::string("timeout 30 ") + (of_ovn ? "ovn-appctl" : "ovs-appctl") + " -t" +
         quote_words({action.target}) + quote_words(action.arguments) + (ends ? " || exit 10" : "");
}

/// openssl-req(1), -subj: a slash or a plus ends a value and a backslash escapes.
std::string subject_part(const std::string& field, const std::string& value) {
  std::string part = value.empty() ? "" : '/' + field + '=';
  for (const char c : value)
    part += (c == '/' || c == '+' || c == '\\' ? std::string("\\") : std::string()) + c;
  return part;
}

struct Body {
  std::string operator()(const WriteFile& act) const { return write_body(act.path, act.content, act.mode); }
  std::string operator()(const RemoveFile& act) const {
    return std::string(shell::remove_file) + "remove_file" + quote_words({act.path});
  }
  std::string operator()(const RemoveAddress& act) const {
    return std::string(shell::remove_address) + "remove_address" + quote_words({act.link, act.address});
  }
  std::string operator()(const UnitAction& act) const {
    return std::string(shell::start_limit) + shell::units + "change_unit" +
           quote_words({to_string(act.verb), act.unit});
  }
  std::string operator()(const StopChassis& act) const {
    return std::string(shell::chassis) + "stop_chassis " + std::to_string(act.grace_s);
  }
  std::string operator()(const AnnounceMacs& act) const {
    return std::string(shell::chassis) + "announce_macs" +
           quote_words({act.bridge, std::to_string(act.vlan)}) + quote_words(act.macs);
  }
  std::string operator()(const DaemonReload&) const { return "systemctl daemon-reload"; }
  std::string operator()(const InstallPackages& act) const { return install_packages(act); }
  std::string operator()(const CreateDatabase& act) const {
    return database_files("create_database" +
                          quote_words({file_path(act.database), std::to_string(act.election_timer_ms),
                                       schema_path(act.database), act.local_address}));
  }
  std::string operator()(const AdoptDatabase& act) const {
    return database_files("adopt_database" + served_file(act.database) +
                          quote_words({std::to_string(act.election_timer_ms), act.local_address}));
  }
  std::string operator()(const JoinDatabase& act) const { return join_database(act); }
  std::string operator()(const LeaveDatabase& act) const {
    return ask_member("leave_database", act.database,
                      quote_words({file_path(act.database), socket_path(act.database)}));
  }
  std::string operator()(const RetireDatabase& act) const {
    return database_files("retire_database" + served_file(act.database));
  }
  std::string operator()(const KickMember& act) const {
    return ask_member("kick_member", act.database, quote_words({act.server_id, act.address}));
  }
  std::string operator()(const HandOver& act) const { return ask_member("hand_over", act.database, ""); }
  std::string operator()(const ConvertDatabase& act) const {
    const Database other = act.database == Database::northbound ? Database::southbound : Database::northbound;
    return std::string(shell::copy_folder) + shell::convert_database + "convert_database" +
           quote_words({schema_name(act.database), file_path(act.database), socket_path(act.database),
                        schema_path(act.database), act.schema, schema_name(other), socket_path(other),
                        schema_path(other)});
  }
  std::string operator()(const Reboot& act) const {
    return std::string(shell::units) + "reboot_from" + quote_words({act.boot_id});
  }
  std::string operator()(const IndexPackages& act) const {
    return std::string(shell::index_packages) + "index_packages" + quote_words({act.folder});
  }
  std::string operator()(const ArmGuard& act) const {
    return std::string(shell::guard) + "arm_guard" +
           quote_words({shell::guard, std::to_string(act.within_s), act.unit}) + quote_words(act.files) +
           " --" + quote_words(act.links);
  }
  std::string operator()(const GuardRows& act) const {
    return std::string(shell::guard) + shell::bridges + "guard_rows" +
           quote_words({join(act.bridges, " "), join(act.ports, " "), join(act.keys, " ")});
  }
  std::string operator()(const AwaitSwitch&) const { return std::string(shell::bridges) + "await_switch"; }
  std::string operator()(const RemoveLink& act) const {
    return std::string(shell::bridges) + "remove_link" + quote_words({act.link});
  }
  std::string operator()(const DisarmGuard&) const { return std::string(shell::guard) + "disarm_guard"; }
  std::string operator()(const RollBack&) const { return std::string(shell::guard) + "roll_back"; }
  std::string operator()(const SetMode& act) const {
    return std::string(shell::write_file) + "set_mode" +
           quote_words({act.path, fmt::format("{:o}", act.mode), act.owner});
  }
  std::string operator()(const LinkCertificate& act) const {
    return std::string(shell::certificates) + "link_certificate" +
           quote_words({act.directory, act.key, act.certificate});
  }
  std::string operator()(const LoadPolicy& act) const {
    return std::string(shell::write_file) + shell::firewalld + "load_policy" +
           quote_words({act.path, escape_for_printf(act.content)});
  }
  std::string operator()(const SetSystemUser& act) const {
    return std::string(shell::provider) + "set_system_user" +
           quote_words({act.name, act.exists ? "yes" : "no"});
  }
  std::string operator()(const RemoveProviderFiles&) const {
    return std::string(shell::provider) + "remove_provider_files";
  }
  std::string operator()(const LinkFile& act) const {
    return std::string(shell::clients) + "link_file" + quote_words({act.path, act.target});
  }
  std::string operator()(const SetIncusOption& act) const {
    return std::string(shell::clients) + "set_incus_option" + quote_words({act.key, act.value});
  }
  std::string operator()(const RestartClient& act) const {
    return std::string(shell::write_file) + shell::start_limit + shell::clients + "restart_client" +
           quote_words({act.directory, escape_for_printf(act.settings)}) + quote_words(act.units);
  }
  std::string operator()(const WriteSecret&) const { return {}; }
  std::string operator()(const ConfigureBgp&) const { return {}; }
  std::string operator()(const ReleaseBgp& act) const {
    return std::string(shell::start_limit) + shell::bgp_daemon + "release_bgp" + quote_words({act.daemon});
  }
  std::string operator()(const RemoveKept&) const {
    const std::string_view file = file_path(Database::northbound);
    return database_files("remove_kept" + quote_words({file.substr(0, file.rfind('/'))}));
  }
  std::string operator()(const RecreateDatabase& act) const {
    return database_files(
        "recreate_database" + served_file(act.database) +
        quote_words({std::to_string(act.election_timer_ms), act.local_address, act.cluster_id}));
  }
  std::string operator()(const RemoveCertificate& act) const {
    return std::string(shell::certificates) + "remove_certificate" + quote_words({act.directory});
  }
  std::string operator()(const Appctl& act) const { return appctl(act); }
  std::string operator()(const CreateAuthority&) const { return {}; }
  std::string operator()(const RenewAuthority&) const { return {}; }
  std::string operator()(const WriteTrust&) const { return {}; }
  std::string operator()(const IssueCertificate&) const { return {}; }
  std::string operator()(const Transact&) const { return {}; }
  std::string operator()(const CopyFile&) const { return {}; }
};

}  // namespace

std::string write_script(const std::string& path, const std::string& content, unsigned mode) {
  return script(write_body(path, content, mode));
}

std::string action_script(const Action& action) {
  const std::string body = std::visit(Body{}, action);
  KILN_ASSERT(!body.empty());
  return script(body);
}

std::string copy_script(Database database, int timeout_s) {
  return script(std::string(shell::copy_folder) + shell::copy_database + "copy_database" +
                quote_words({schema_name(database), socket_path(database), std::to_string(timeout_s)}));
}

std::string copy_file_script(Database database) {
  return script(std::string(shell::copy_folder) + shell::copy_database + "copy_database_file" +
                quote_words({schema_name(database), file_path(database)}));
}

std::string request_script(const IssueCertificate& action, const std::string& suffix) {
  // An external signer has nothing but the request.
  const pki::CertificateShape& shape = action.shape;
  const std::string subject =
      subject_part("CN", shape.common_name) + subject_part("OU", shape.organizational_unit);
  std::vector<std::string> names;
  for (const std::string& name : shape.dns_names) names.push_back("DNS:" + name);
  for (const std::string& address : shape.ip_addresses) names.push_back("IP:" + address);
  std::vector<std::string> usages;
  for (const pki::Usage usage : shape.usages) usages.emplace_back(to_string(usage));
  return script(
      std::string(shell::certificates) + "request_certificate" +
      quote_words({action.directory, suffix, subject, action.owner, join(names, ","), join(usages, ",")}));
}

std::string install_script(const IssueCertificate& action, const std::string& suffix,
                           const std::string& certificate_pem) {
  return script(std::string(shell::certificates) + "install_certificate" +
                quote_words({action.directory, suffix, certificate_pem}));
}

std::string bgp_script(const ConfigureBgp& action, std::string_view password) {
  return script(std::string(shell::start_limit) + shell::bgp_daemon + "configure_bgp" +
                quote_words({action.daemon, action.content, password}));
}

std::string secret_script(const WriteSecret& action, std::string_view secret) {
  return script(std::string(shell::provider) + "write_secret" +
                quote_words({action.path, action.group, escape_for_printf(std::string(secret))}));
}

}  // namespace kiln::transport
