#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <string>

#include "base/error.h"
#include "base/seams.h"

namespace kiln::transport {

/// Keeps SSH logins below the limit of a jump host, and retries those that a server drops. By default, sshd
/// drops connections at random once ten have not yet logged in (sshd_config(5), MaxStartups).
///
/// All connections of a command share one throttle. It is thread-safe.
class LoginThrottle {
 public:
  struct Settings {
    std::size_t logins = 6;  ///< at a time through one jump host; halved whenever the host drops one
    int retries = 4;
    Duration first_pause{250};  ///< doubled for each further retry
    /// A login that takes longer no longer counts: it is past ssh's ConnectTimeout, so it has connected.
    Duration longest_login{10000};
  };

  LoginThrottle() = default;
  explicit LoginThrottle(Settings settings) : settings_(settings) {}

  /// Calls `attempt` when the first host of `jump` has room, and again if the connection was dropped. `jump`
  /// is empty for a node without one. The error of `attempt` must be the unedited output of ssh. Returns the
  /// last result, or timed_out if `given_up` (which may be null) was set while waiting.
  Result<> log_in(const std::string& jump, const std::atomic<bool>* given_up,
                  const std::function<Result<>()>& attempt);

 private:
  using Moment = std::chrono::steady_clock::time_point;
  struct Queue {
    std::size_t limit = 0;     ///< 0 means no limit
    std::list<Moment> logins;  ///< when each login in progress started
  };

  bool has_room(const Queue& queue) const;

  Settings settings_;
  std::mutex mutex_;
  std::condition_variable finished_;
  std::map<std::string, Queue> queues_;  ///< by jump host
};

/// Whether this output of ssh means that a server closed the connection before the key exchange. No login
/// was attempted then, so a retry cannot add to a penalty (sshd_config(5), PerSourcePenalties).
bool was_dropped(const std::string& ssh_output, bool has_jump);

}  // namespace kiln::transport
