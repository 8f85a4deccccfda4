#pragma once

#include <array>
#include <string>
#include <vector>

#include "sandbox/daemon.h"
#include "sandbox/installation.h"

/// A private OVN on this machine: both databases, ovn-northd, and one chassis with a dummy datapath. It runs
/// as the current user, and all its sockets and files are in one directory.

namespace kiln::sandbox {

/// Each has a log `NAME.log` in the directory.
inline constexpr std::array kDaemons = {"ovsdb-server-nb", "ovsdb-server-sb", "ovsdb-server",
                                        "ovn-northd",      "ovs-vswitchd",    "ovn-controller"};

/// What the file `manifest` in a sandbox's directory says.
struct Sandbox {
  std::string directory;
  std::string file;        ///< the absolute path of the configuration that it was started for
  std::string started_in;  ///< the working directory at the time
  std::string version;     ///< of OVN
  std::string bin;         ///< Installation::bin
  pid_t group = 0;         ///< the process group of its daemons
  std::string pid_namespace;

  std::string socket(Database database) const;
  std::string remote(Database database) const { return "unix:" + socket(database); }
  std::string log(const std::string& daemon) const { return directory + '/' + daemon + ".log"; }
  /// The variables that point the tools of OVN and Open vSwitch at this sandbox. `path` is the current PATH.
  Variables variables(const std::string& path) const;

  bool has_running_daemon() const;
  /// Fails if any daemon has ended, with the last lines of its log.
  Result<> check() const;
  /// Ends the daemons and removes the directory.
  Result<> stop() const;
  Result<> write_manifest() const;
};

/// The directory in which sandboxes are created.
std::string parent_directory(const Environment& environment);
/// What the names of the current user's sandbox directories begin with.
std::string name_prefix();
/// The directory of the sandbox for this configuration, which need not exist.
std::string directory_for(const std::string& file, const Environment& environment);
/// The absolute path of a configuration, without symbolic links.
std::string canonical_path(const std::string& file);
std::string own_pid_namespace();

Result<Sandbox> open(const std::string& directory);
/// The sandbox to use for a configuration: the one that $KILN_SANDBOX names, or the one that was started for
/// this file, or the only one that was started in or for the file's directory.
Result<Sandbox> find(const std::string& file, const Environment& environment);

}  // namespace kiln::sandbox
