#pragma once

#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "model/id.h"
#include "model/spec.h"
#include "transport/child.h"

namespace kiln::transport {

class LoginThrottle;

/// How to reach one host: [ssh] and the node's own, and its address.
struct Target {
  HostName name;
  std::string address;  ///< to connect to
  SshSpec ssh;
  std::string config = {};  ///< ssh_config(5) that is read in place of the user's, or "": see with_files
  Hidden hidden = {};
  LoginThrottle* throttle = nullptr;  ///< shared by all targets of a command, and outlives them; may be null
};

/// The target as ssh is to see it, with what that takes in files in `directory`, which is private. Links
/// stand for files whose names ssh would split or expand; for jump hosts, of which ssh's command line says
/// nothing, a configuration has that nobody is asked and, for the file's, the key and the known hosts; then
/// the user's own. A target that has a `config` already keeps it.
Result<Target> with_files(Target target, const std::string& directory, FileIo& files);

/// Writes the configuration that all targets without a jump host can share. Returns its path, or "" if it
/// cannot be written.
std::string write_shared_config(const std::string& directory, FileIo& files);

/// The arguments of ssh(1) that hold for every call, host at the end; nothing secret is among them. Host keys
/// are always checked (StrictHostKeyChecking=yes), and no forwarding of the user's ssh_config is set up.
/// `options` go before the others, and so over them.
std::vector<std::string> ssh_arguments(const Target& target, const std::string& control_path,
                                       const std::string& known_hosts,
                                       const std::vector<std::string>& options);

/// The lines of known_hosts for the key that the host shows, below a comment with its fingerprint. Nothing
/// vouches for it, and nobody logs in. `directory` is private, and of this call alone.
Result<std::string> scan_host_key(const Target& target, const std::string& directory, FileIo& files);

/// Those that the file names as holding a secret.
Hidden secret_variables(const Desired& desired);

}  // namespace kiln::transport
