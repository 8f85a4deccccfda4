#pragma once

#include <sys/types.h>

#include <map>
#include <string>
#include <vector>

#include "base/error.h"

/// The processes of a sandbox.

namespace kiln::sandbox {

using Variables = std::map<std::string, std::string>;

/// A process group that ends, and whose directory is removed, when this object is destroyed or kiln dies.
///
/// The group's leader is a shell that waits on a pipe from kiln. The kernel closes the pipe however kiln
/// ends, so the clean-up also happens after SIGKILL.
class ProcessGroup {
 public:
  static Result<ProcessGroup> start(const std::string& directory);
  ProcessGroup(ProcessGroup&& other) noexcept;
  ProcessGroup& operator=(ProcessGroup&&) = delete;
  ~ProcessGroup();

  pid_t id() const { return leader_; }
  /// Starts a daemon in the group. Its output goes to the file `log`, which stays locked while it runs.
  Result<> spawn(const std::vector<std::string>& command, const Variables& variables, const std::string& log);
  /// Lets the daemons and the directory outlive this object and kiln.
  Result<> detach();

 private:
  ProcessGroup(pid_t leader, int lifeline) : leader_(leader), lifeline_(lifeline) {}

  pid_t leader_;
  int lifeline_;  ///< the write end of the pipe, or -1
  std::vector<pid_t> daemons_;
};

/// True while the daemon that was started with this log runs. Unlike a process id, a lock is never reused.
bool is_running(const std::string& log);

/// Runs a command in the foreground, with kiln's own streams and these additional variables. Returns its exit
/// code, or 128 plus the number of the signal that ended it.
Result<int> run_in_foreground(const std::vector<std::string>& command, const Variables& variables);

}  // namespace kiln::sandbox
