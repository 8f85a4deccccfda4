#include "engine/credentials/pending_rotation.h"

namespace kiln::engine {

PendingRotation::PendingRotation(const CaSpec& spec, FileIo& files, Random& random, const Clock& clock)
    : dir_(spec.dir), files_(files), store_(spec, files, random, clock) {}

Result<std::string> PendingRotation::read(const std::string& path) const {
  const std::lock_guard lock(mutex_);
  if (is_hidden(path)) return fail(ErrorCode::not_found, '`' + path + "` is being replaced");
  return files_.read(path);
}

Result<std::string> PendingRotation::read_start(const std::string& path, std::size_t most,
                                                Takes takes) const {
  std::unique_lock lock(mutex_);
  if (is_hidden(path)) return fail(ErrorCode::not_found, '`' + path + "` is being replaced");
  lock.unlock();
  return files_.read_start(path, most, takes);
}

Result<> PendingRotation::write(const std::string& path, const std::string& content, unsigned mode) {
  const std::lock_guard lock(mutex_);
  if (is_hidden(path)) {
    KILN_TRY_ASSIGN(retired_, store_.retire());
  }
  return files_.write(path, content, mode);
}

Result<bool> PendingRotation::finish() {
  const std::lock_guard lock(mutex_);
  if (!retired_) return false;
  KILN_TRY(store_.put_back(*retired_));
  return true;
}

bool PendingRotation::is_hidden(const std::string& path) const {
  return !retired_ && (path == dir_ + "/ca.pem" || path == dir_ + "/ca.key");
}

}  // namespace kiln::engine
