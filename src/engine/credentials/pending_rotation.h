#pragma once

#include <cstddef>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/seams.h"
#include "engine/credentials/authority_store.h"
#include "model/spec.h"

namespace kiln::engine {

/// The local files as a CA rotation needs to see them. `ca.pem` and `ca.key` appear to be missing, so the
/// plan creates a new CA. They are really archived only when that step writes the new CA, which is after the
/// user has confirmed and the lease is held. Until then nothing on disk changes. Safe to use from several
/// threads.
class PendingRotation : public FileIo {
 public:
  PendingRotation(const CaSpec& spec, FileIo& files, Random& random, const Clock& clock);

  Result<std::string> read(const std::string& path) const override;
  Result<std::string> read_start(const std::string& path, std::size_t most, Takes takes) const override;
  Result<> write(const std::string& path, const std::string& content, unsigned mode) override;
  Result<> remove(const std::string& path) override { return files_.remove(path); }
  std::vector<std::string> match(const std::string& pattern) const override { return files_.match(pattern); }

  /// Call after the run. Restores the previous CA if it was archived and no new one was written. Returns
  /// whether the previous CA was archived.
  Result<bool> finish();

 private:
  bool is_hidden(const std::string& path) const;

  const std::string dir_;
  FileIo& files_;
  AuthorityStore store_;
  mutable std::mutex mutex_;
  std::optional<AuthorityStore::Retired> retired_;
};

}  // namespace kiln::engine
