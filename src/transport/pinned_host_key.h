#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "transport/ssh_options.h"

namespace kiln::transport {

/// Makes ssh accept only the host key whose fingerprint is a node's `host-key`. The key is checked in the
/// connection that logs in, because sshd penalises connections that do not (sshd_config(5),
/// PerSourcePenalties).
///
/// A server presents one key per connection, and a fingerprint does not reveal the type of its key. The type
/// is taken from the user's cache directory or a known_hosts file, or else found by trying each type once.
/// It only selects the key that the server presents; the fingerprint alone decides whether it is accepted.
class PinnedHostKey {
 public:
  /// `directory` is private and belongs to this target. `files` outlives the object.
  PinnedHostKey(Target target, const std::string& directory, FileIo& files);

  /// Arguments for every ssh process that may connect to the host. Thread-safe.
  std::vector<std::string> options() const;

  /// Calls `attempt`, which runs ssh with options(), until the host has presented the pinned key or has no
  /// other key. Returns the result of the last attempt, or denied if the host does not have the key.
  Result<> connect(const std::function<Result<>()>& attempt);

 private:
  struct Key {
    std::string type;
    std::string fingerprint;
  };

  std::optional<Key> presented_key() const;
  std::string find_known_type() const;
  void remember_type(const std::string& type);
  void offer(const std::vector<std::string>& types, bool is_retry);

  Target target_;
  std::string presented_path_;  ///< where ssh records the key that the host presented
  FileIo& files_;
  std::string type_;               ///< of the pinned key; empty if unknown
  std::string first_wrong_key_;    ///< of the last search that failed
  std::optional<Error> mismatch_;  ///< the result of that search
  mutable std::mutex mutex_;       ///< guards the members below
  std::string algorithms_;
  bool is_retry_ = false;  ///< the host has presented a key that is not the pinned one
};

}  // namespace kiln::transport
