#include "transport/ssh_options.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <string_view>
#include <system_error>

#include "base/text.h"
#include "transport/login_throttle.h"
#include "transport/parse.h"
#include "transport/process.h"

namespace kiln::transport {
namespace {

/// What ssh_config(5) leaves as it is in the name of a file.
constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+,@:=";

/// The path, or `link`, which is made to lead there: with what ssh looks for beside a key.
Result<std::string> plain_name(const std::string& path, const std::string& link) {
  if (path.find_first_not_of(kPlain) == std::string::npos) return path;
  for (const char* const end : {"", ".pub", "-cert.pub"}) {
    const std::string name = link + end;
    ::unlink(name.c_str());
    if (::symlink((path + end).c_str(), name.c_str()) != 0)
      return fail(ErrorCode::failed,
                  "cannot create the link " + name + ": " + std::generic_category().message(errno));
  }
  return link;
}

/// What holds for every connection on the way: nobody is asked, and nothing of this machine is lent.
constexpr const char* kOnTheWay[][2] = {{"BatchMode", "yes"},
                                        {"StrictHostKeyChecking", "yes"},
                                        {"UpdateHostKeys", "no"},
                                        {"ConnectTimeout", "10"},
                                        {"ForwardAgent", "no"},
                                        {"ForwardX11", "no"},
                                        {"GSSAPIDelegateCredentials", "no"},
                                        {"ControlMaster", "no"},
                                        {"ControlPersist", "no"},
                                        {"PermitLocalCommand", "no"},
                                        {"RemoteCommand", "none"},
                                        // At less it does not say that the host has closed the connection.
                                        {"LogLevel", "INFO"}};

/// ssh hands it on to the one that goes to a jump host, be it of the file or a ProxyJump of the user's: who
/// has written that knows by which key.
std::string config_text(const SshSpec& ssh) {
  std::string text;
  const auto line = [&](const std::string& key, const std::string& value) {
    text += key + ' ' + value + '\n';
  };
  for (const auto& [key, value] : kOnTheWay) line(key, value);
  if (!ssh.jump.empty() && !ssh.known_hosts.empty()) {
    line("UserKnownHostsFile", ssh.known_hosts);
    line("GlobalKnownHostsFile", "/dev/null");
  }
  if (!ssh.jump.empty() && !ssh.identity_file.empty()) {
    line("IdentityFile", ssh.identity_file);
    line("IdentitiesOnly", "yes");
  }
  line("Include", "~/.ssh/config");
  line("Include", "/etc/ssh/ssh_config");
  return text;
}

}  // namespace

Result<Target> with_files(Target target, const std::string& directory, FileIo& files) {
  SshSpec& ssh = target.ssh;
  KILN_TRY_ASSIGN(ssh.identity_file, plain_name(ssh.identity_file, directory + "/identity"));
  KILN_TRY_ASSIGN(ssh.known_hosts, plain_name(ssh.known_hosts, directory + "/known_hosts"));
  if (!target.config.empty()) return target;
  target.config = directory + "/ssh_config";
  KILN_TRY(files.write(target.config, config_text(ssh), 0600));
  return target;
}

std::string write_shared_config(const std::string& directory, FileIo& files) {
  const std::string path = directory + "/ssh_config";
  return files.write(path, config_text({}), 0600) ? path : "";
}

std::vector<std::string> ssh_arguments(const Target& target, const std::string& control_path,
                                       const std::string& known_hosts,
                                       const std::vector<std::string>& options) {
  const SshSpec& ssh = target.ssh;
  std::vector<std::string> arguments = {"ssh", "-T"};
  arguments.insert(arguments.end(), options.begin(), options.end());
  if (!target.config.empty()) arguments.insert(arguments.end(), {"-F", target.config});
  arguments.insert(arguments.end(), {"-S", control_path, "-p", std::to_string(ssh.port), "-l", ssh.user});
  const auto option = [&](const std::string& text) {
    arguments.push_back("-o");
    arguments.push_back(text);
  };
  for (const auto& [key, value] : kOnTheWay) option(std::string(key) + '=' + value);
  // Whatever the user's ssh_config says: kiln's own shell is what runs there.
  for (const char* fixed : {"ServerAliveInterval=5", "ServerAliveCountMax=3", "StreamLocalBindUnlink=yes",
                            "ClearAllForwardings=yes", "RequestTTY=no", "SessionType=default", "StdinNull=no",
                            "ForkAfterAuthentication=no", "ExitOnForwardFailure=no", "Tunnel=no"})
    option(fixed);
  if (!known_hosts.empty()) {
    option("UserKnownHostsFile=" + known_hosts);
    option("GlobalKnownHostsFile=/dev/null");
  }
  if (!ssh.identity_file.empty()) {
    arguments.insert(arguments.end(), {"-i", ssh.identity_file});
    option("IdentitiesOnly=yes");
  }
  if (!ssh.jump.empty()) arguments.insert(arguments.end(), {"-J", ssh.jump});
  arguments.push_back("--");
  arguments.push_back(target.address);
  return arguments;
}

Result<std::string> scan_host_key(const Target& target, const std::string& directory, FileIo& files) {
  KILN_TRY_ASSIGN(const Target unpinned, with_files(target, directory, files));
  const std::string path = directory + "/scanned";
  // Not ssh-keyscan(1), which knows neither jump hosts nor ssh_config(5).
  const auto command = ssh_arguments(unpinned, "none", path,
                                     {"-o", "StrictHostKeyChecking=accept-new", "-o", "HashKnownHosts=no",
                                      "-o", "PreferredAuthentications=none"});
  const auto attempt = [&]() -> Result<> {
    KILN_TRY_ASSIGN(const Ended tried, run_process(command, "", Duration{30000}, target.hidden));
    if (files.is_there(path)) return {};
    return fail(ErrorCode::unreachable, tried.errors);
  };
  const Result<> scanned =
      target.throttle ? target.throttle->log_in(target.ssh.jump, nullptr, attempt) : attempt();
  if (!scanned) return fail(scanned.error().code(), last_words(scanned.error().text()));
  KILN_TRY_ASSIGN(const std::string lines, files.read(path));
  KILN_TRY_ASSIGN(const Ended print,
                  run_process({"ssh-keygen", "-l", "-f", path}, "", Duration{5000}, target.hidden));
  return "# " + target.name + ": " + last_line(print.output) + '\n' + lines;
}

Hidden secret_variables(const Desired& desired) {
  Hidden hidden;
  for (const SecretReference& secret : desired.secrets())
    if (secret.source == SecretReference::Source::environment) hidden.push_back(secret.value);
  return hidden;
}

}  // namespace kiln::transport
