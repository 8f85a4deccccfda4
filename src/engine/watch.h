#pragma once

#include <string>
#include <vector>

#include "engine/observation/global_keys.h"
#include "engine/safety/unattended.h"
#include "engine/tools.h"

/// The parts of `kiln watch` that ask somebody.

namespace kiln::engine {

/// What one pass came to.
struct Watched {
  std::string cluster;
  std::string commit;                       ///< that it has planned, or ""
  std::string in_charge;                    ///< another watcher, or ""
  std::vector<std::string> applied;         ///< "update chassis/n2"
  std::optional<std::vector<Judged>> left;  ///< nothing: there is no plan
  std::vector<Finding> troubles;
  std::vector<std::string> notes;   ///< what else people are to know: a commit that waits, a pause
  std::vector<std::string> errors;  ///< "what failed: why"

  bool stands_by() const { return !in_charge.empty(); }
  /// "failed", "attention" or "ok".
  std::string_view result() const;
  /// The same for as long as nobody needs to be told again.
  std::string state_digest() const;
};

/// Puts `self` in charge for `term` unless another watcher is; returns who is. It only saves work and
/// messages: runs are kept apart by the lease.
Result<std::string> elect_watcher(GlobalKeys& keys, const std::string& self, Duration term, TimePoint now);

/// For one that can do nothing: another may.
void resign_watcher(GlobalKeys& keys, const std::string& self);

/// The last command in the log of its database that names what differs; "" where that cannot be known.
std::string last_writer(const Change& change, const Desired& desired, transport::Transport& transport,
                        Duration timeout);

/// POST to each URL of [notify], by curl(1), in whose arguments none is.
Result<> notify(const NotifySpec& spec, const std::string& json, const Tools& tools, const FileIo& files);

}  // namespace kiln::engine
