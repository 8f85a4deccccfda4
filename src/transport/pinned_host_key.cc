#include "transport/pinned_host_key.h"

#include <algorithm>
#include <cstdlib>
#include <tuple>
#include <utility>

#include "base/text.h"
#include "transport/process.h"

namespace kiln::transport {
namespace {

/// All types of host keys, with the most common first. Certificates are left out: a pin is of a plain key.
std::vector<std::string> host_key_types(const std::string& preferred) {
  std::vector<std::string> types = {"ssh-ed25519",
                                    "ecdsa-sha2-nistp256",
                                    "ssh-rsa",
                                    "ecdsa-sha2-nistp384",
                                    "ecdsa-sha2-nistp521",
                                    "sk-ssh-ed25519@openssh.com",
                                    "sk-ecdsa-sha2-nistp256@openssh.com"};
  std::ranges::stable_partition(types, [&](const std::string& type) { return type == preferred; });
  return types;
}

/// The directory that an environment variable names, or "" unless it is an absolute path.
std::string directory_in_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr && *value == '/' ? value : "";
}

/// The file that caches the type of the key with this fingerprint, or "" if the user has no cache directory.
std::string key_type_cache_path(std::string fingerprint) {
  std::string cache = directory_in_variable("XDG_CACHE_HOME");
  if (const std::string home = directory_in_variable("HOME"); cache.empty() && !home.empty())
    cache = home + "/.cache";
  std::ranges::replace(fingerprint, '/', '_');
  return cache.empty() ? "" : cache + "/kiln/host-key-types/" + fingerprint;
}

/// The type of the key with this fingerprint in the output of `ssh-keygen -l`, or "". A line of it is
/// "256 SHA256:… host (ECDSA)".
std::string key_type_in_listing(const std::string& listing, const std::string& fingerprint) {
  for (const std::string& line : split(listing, '\n')) {
    const std::vector<std::string> words = split(line, ' ');
    if (words.size() < 3 || words[1] != fingerprint) continue;
    if (words.back() == "(RSA)") return "ssh-rsa";
    if (words.back() == "(ECDSA)") return "ecdsa-sha2-nistp" + words[0];
  }
  return "";
}

}  // namespace

PinnedHostKey::PinnedHostKey(Target target, const std::string& directory, FileIo& files)
    : target_(std::move(target)), presented_path_(directory + "/presented-key"), files_(files) {
  offer(host_key_types(""), false);
}

std::vector<std::string> PinnedHostKey::options() const {
  // ssh_config(5), KnownHostsCommand: records the presented key, and prints it if it is the pinned one. ssh
  // also runs the command before the key exchange, with NONE for the key.
  const std::string command =
      R"(/bin/sh -c '[ "$1" = NONE ] || echo "$1 $3" >"$5"; [ "$3" != "$4" ] || echo "$0 $1 $2"')"
      " %H %t %K %f " +
      target_.ssh.host_key + " \"" + presented_path_ + '"';
  const std::lock_guard lock(mutex_);
  // The user's ssh_config must not add other ways to accept a key, or change the format of %f.
  std::vector<std::string> options = {
      "-o", "KnownHostsCommand=" + command, "-o", "HostKeyAlgorithms=" + algorithms_,
      "-o", "UserKnownHostsFile=/dev/null", "-o", "GlobalKnownHostsFile=/dev/null",
      "-o", "VerifyHostKeyDNS=no",          "-o", "NoHostAuthenticationForLocalhost=no",
      "-o", "FingerprintHash=sha256"};
  // At a lower level, ssh does not report that the host has no key of the remaining types.
  if (is_retry_) options.insert(options.end(), {"-o", "LogLevel=INFO"});
  return options;
}

Result<> PinnedHostKey::connect(const std::function<Result<>()>& attempt) {
  if (type_.empty()) type_ = find_known_type();
  std::vector<std::string> untried = host_key_types(type_);
  std::vector<std::string> wrong_keys;
  std::optional<Error> rejection;
  while (!untried.empty()) {
    offer(untried, rejection.has_value());
    KILN_TRY(files_.remove(presented_path_));
    Result<> result = attempt();
    const std::optional<Key> key = presented_key();
    if (key && key->fingerprint == target_.ssh.host_key) {
      remember_type(key->type);
      offer(untried, false);
      return result;
    }
    if (result) return result;
    if (!key && rejection && result.error().text().contains("no matching host key type")) break;
    if (!key) return result;
    if (mismatch_ && key->fingerprint == first_wrong_key_) return std::unexpected(*mismatch_);
    if (!rejection) rejection = result.error();
    wrong_keys.push_back(key->fingerprint);
    if (std::erase(untried, key->type) == 0) break;
  }
  first_wrong_key_ = wrong_keys.front();
  // Behind a jump host, why_unreached() needs the output of ssh to name the host that failed.
  mismatch_ =
      !target_.ssh.jump.empty()
          ? rejection
          : Error(ErrorCode::denied, target_.address + " presents the host key " + join(wrong_keys, ", ") +
                                         ", but the configuration pins " + target_.ssh.host_key);
  return std::unexpected(mismatch_.value());
}

std::optional<PinnedHostKey::Key> PinnedHostKey::presented_key() const {
  const std::string line = files_.read(presented_path_).value_or("");
  const std::vector<std::string> words = split(trim(line), ' ');
  if (words.size() != 2) return std::nullopt;
  return Key{.type = words[0], .fingerprint = words[1]};
}

std::string PinnedHostKey::find_known_type() const {
  const std::string& fingerprint = target_.ssh.host_key;
  if (const auto cached = files_.read(key_type_cache_path(fingerprint))) return std::string(trim(*cached));
  const std::string known_hosts = target_.ssh.known_hosts.empty()
                                      ? directory_in_variable("HOME") + "/.ssh/known_hosts"
                                      : target_.ssh.known_hosts;
  const auto listed =
      run_process({"ssh-keygen", "-l", "-f", known_hosts}, "", Duration{5000}, target_.hidden);
  return listed ? key_type_in_listing(listed->output, fingerprint) : "";
}

void PinnedHostKey::remember_type(const std::string& type) {
  type_ = type;
  const std::string path = key_type_cache_path(target_.ssh.host_key);
  if (path.empty() || files_.read(path).value_or("") == type + '\n') return;
  // If the cache cannot be written, the next run searches again.
  std::ignore = files_.write(path, type + '\n', 0644);
}

void PinnedHostKey::offer(const std::vector<std::string>& types, bool is_retry) {
  std::vector<std::string> algorithms = types;
  // As the name of an algorithm, "ssh-rsa" would mean signatures with SHA-1 (RFC 8332).
  std::ranges::replace(algorithms, std::string("ssh-rsa"), std::string("rsa-sha2-512,rsa-sha2-256"));
  const std::lock_guard lock(mutex_);
  is_retry_ = is_retry;
  algorithms_ = join(algorithms, ",");
}

}  // namespace kiln::transport
