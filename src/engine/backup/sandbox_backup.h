#pragma once

namespace kiln::engine {

/// A backup of a sandbox has this suffix after the cluster name. No cluster name contains a dot, so the
/// backup cannot be restored to the deployment, and `--keep` never deletes a backup of the deployment in its
/// favour.
inline constexpr const char* kSandboxBackupSuffix = ".sandbox";

}  // namespace kiln::engine
