#include "transport/unreached.h"

#include <algorithm>
#include <string_view>

#include "base/text.h"
#include "transport/process.h"

namespace kiln::transport {
namespace {

constexpr Duration kPatience{5000};

/// What sshd and the system say, as ssh(1) hands it on, and what to do.
struct Cause {
  std::string_view said;
  std::string_view why;
};
constexpr Cause kCauses[] = {
    {"Connection refused", "connection refused on port PORT: start sshd on the host, or correct `port`"},
    {"timed out", "no response on port PORT: check that the host is on, its `address` and the firewall"},
    {"No route to host", "no route to the host: check that it is on, and check its `address`"},
    {"Network is unreachable",
     "the local machine has no route to the host's network: add a route, or correct `address`"},
    // sshd_config(5), PerSourcePenalties and MaxStartups. Where the network cuts, it says "reset".
    {"Connection closed by remote host",
     "sshd closed the connection before authentication, as it does for some minutes after repeated failed "
     "logins: wait, or check its log"},
    {"Could not resolve hostname", "the host name cannot be resolved: correct it, or use an IP address"},
};

std::string why_denied(const SshSpec& ssh, bool locked) {
  const std::string& key = ssh.identity_file;
  if (locked)
    return "the key " + key + " has a passphrase and is not in an SSH agent: run `ssh-add " + key + '`';
  if (key.empty())
    return "sshd accepts none of your keys for " + ssh.user +
           ": correct `user`, set `identity-file`, or load the key with `ssh-add`";
  return "sshd rejects the key " + key + " for " + ssh.user +
         ": correct `user`, or authorise the key with `ssh-copy-id -i " + key + " " + ssh.user + "@HOST`";
}

std::string known_hosts_of(const SshSpec& ssh) {
  return ssh.known_hosts.empty() ? "~/.ssh/known_hosts" : ssh.known_hosts;
}

std::string why_not_known(const SshSpec& ssh, bool changed) {
  const std::string file = known_hosts_of(ssh);
  if (!ssh.host_key.empty()) return "its host key does not match `host-key`: verify the key on the host";
  if (changed)
    return "its host key does not match the one in " + file +
           ": if the host was reinstalled, run `ssh-keygen -R HOST -f " + file + "` and add the new key";
  return "its host key is not in " + file + ": run `ssh-keyscan -p " + std::to_string(ssh.port) +
         " HOST >> " + file + "`, then compare the key with the one on the host";
}

/// "root@192.0.2.11:" and "[192.0.2.11]:2222" name 192.0.2.11.
bool names(const std::string& said, const std::string& host) {
  return std::ranges::any_of(split(said, ' '), [&](std::string word) {
    word = word.substr(word.find_last_of("@[") + 1);  // npos + 1 is 0
    word = word.substr(0, word.find(']'));
    return word == host || word == host + ':';
  });
}

/// Of the jump host. A node that it cannot connect to ("open failed"), or from which nothing comes through
/// it, is not named.
bool is_on_the_way(const std::string& said, const SshSpec& ssh) {
  return !ssh.jump.empty() && !names(said, ssh.host) && !said.contains("open failed") &&
         !said.contains("banner exchange");
}

std::string why_no_way(std::string_view said, const SshSpec& ssh, const std::string& cure) {
  while (said.ends_with('.')) said.remove_suffix(1);
  return "jump host " + ssh.jump + ": " + std::string(said) + ": " + cure;
}

}  // namespace

bool may_be_locked(const Error& error) {
  return error.message().find("Permission denied") != std::string::npos;
}

std::string why_unreached(const Error& error, const SshSpec& ssh, bool locked) {
  const std::string& said = error.message();
  const auto has = [&](std::string_view words) { return said.find(words) != std::string::npos; };
  if (ssh.local) return said;
  if (const std::size_t sudo = said.find("sudo:"); sudo != std::string::npos) return said.substr(sudo);
  const bool on_the_way = is_on_the_way(said, ssh);
  if (may_be_locked(error))
    return on_the_way && !locked
               ? why_no_way(said, ssh, "correct the user in `jump`, or authorise your key on the jump host")
               : why_denied(ssh, locked);
  const bool changed = has("has changed") || has("IDENTIFICATION HAS CHANGED");
  if (changed || has("Host key verification failed") || has("host key is known"))
    return on_the_way ? why_no_way(said, ssh,
                                   "add its host key to " + known_hosts_of(ssh) +
                                       ", and verify the key on the jump host")
                      : why_not_known(ssh, changed);
  for (const Cause& cause : kCauses) {
    if (!has(cause.said)) continue;
    if (on_the_way) return why_no_way(said, ssh, "check that the jump host is on and that `jump` is correct");
    std::string why(cause.why);
    if (const std::size_t port = why.find("PORT"); port != std::string::npos)
      why.replace(port, 4, std::to_string(ssh.port));
    return why;
  }
  return said;
}

bool is_locked(const std::string& identity_file, const Hidden& hidden) {
  // Its public half is made from the key itself: with no passphrase, if it has none.
  const auto opened = run_process({"ssh-keygen", "-y", "-P", "", "-f", identity_file}, "", kPatience, hidden);
  if (!opened || opened->exit_code == 0 || opened->errors.find("passphrase") == std::string::npos)
    return false;
  const auto print = run_process({"ssh-keygen", "-l", "-f", identity_file}, "", kPatience, hidden);
  const auto held = run_process({"ssh-add", "-l"}, "", kPatience, hidden);
  const std::vector<std::string> words =
      split(print ? print->output : "", ' ');  // "256 SHA256:… name (ED25519)"
  return !held || words.size() < 2 || held->output.find(words[1]) == std::string::npos;
}

}  // namespace kiln::transport
