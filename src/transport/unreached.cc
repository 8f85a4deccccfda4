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
    {"Connection refused", "nobody listens at port PORT: start sshd there, or put `port` right"},
    {"timed out", "nothing comes back from port PORT: see whether it is on, its `address`, and the firewall"},
    {"No route to host", "no route leads to it: see whether it is on, and its `address`"},
    {"Network is unreachable",
     "this machine has no route to its network: put the route or its `address` right"},
    // sshd_config(5), PerSourcePenalties and MaxStartups. Where the network cuts, it says "reset".
    {"Connection closed by remote host",
     "sshd hangs up before it asks who you are: it does for minutes where logins have failed often; wait, or "
     "see its log"},
    {"Could not resolve hostname", "its name cannot be resolved: put it right, or write an address"},
};

std::string why_denied(const SshSpec& ssh, bool locked) {
  const std::string& key = ssh.identity_file;
  if (locked) return "the key " + key + " has a passphrase, and no agent holds it: `ssh-add " + key + '`';
  if (key.empty())
    return "sshd takes no key of yours for " + ssh.user +
           ": put `user` right, name the key with `identity-file`, or `ssh-add` it";
  return "sshd does not take the key " + key + " for " + ssh.user +
         ": put `user` right, or let the key in: `ssh-copy-id -i " + key + " " + ssh.user + "@HOST`";
}

std::string known_hosts_of(const SshSpec& ssh) {
  return ssh.known_hosts.empty() ? "~/.ssh/known_hosts" : ssh.known_hosts;
}

std::string why_not_known(const SshSpec& ssh, bool changed) {
  const std::string file = known_hosts_of(ssh);
  if (!ssh.host_key.empty()) return "its host key is not the one that `host-key` pins: compare it there";
  if (changed)
    return "its host key is not the one in " + file + ": if it was installed anew, `ssh-keygen -R HOST -f " +
           file + "` and add the new one";
  return "its host key is not in " + file + ": `ssh-keyscan -p " + std::to_string(ssh.port) + " HOST >> " +
         file + "`, and compare it with the host's own";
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
  return "the way through " + ssh.jump + ": " + std::string(said) + ": " + cure;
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
               ? why_no_way(said, ssh, "put the user in `jump` right, or let your key in there")
               : why_denied(ssh, locked);
  const bool changed = has("has changed") || has("IDENTIFICATION HAS CHANGED");
  if (changed || has("Host key verification failed") || has("host key is known"))
    return on_the_way ? why_no_way(said, ssh,
                                   "put its host key into " + known_hosts_of(ssh) + ", and compare it there")
                      : why_not_known(ssh, changed);
  for (const Cause& cause : kCauses) {
    if (!has(cause.said)) continue;
    if (on_the_way) return why_no_way(said, ssh, "see whether it is on, and put `jump` right");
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
