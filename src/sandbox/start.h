#pragma once

#include <string>

#include "base/folder_claim.h"
#include "sandbox/sandbox.h"

namespace kiln::sandbox {

/// A sandbox that ends with this object, and leaves nothing behind even if kiln is killed.
struct TemporarySandbox {
  Sandbox sandbox;
  FolderClaim claim;
  ProcessGroup processes;
};

/// Both functions return once ovn-northd works and the chassis has registered. `encap` is the type of its
/// tunnels.
Result<TemporarySandbox> start_temporary(const Installation& ovn, const Environment& environment,
                                         const std::string& encap = "geneve");
/// Starts the sandbox for a configuration. It runs until Sandbox::stop(). No daemon of an earlier sandbox for
/// that file may still run.
Result<Sandbox> start_detached(const std::string& file, const Installation& ovn,
                               const Environment& environment);

/// A further chassis of a sandbox. Destroying it kills its daemons with SIGKILL and removes its directory.
struct FurtherChassis {
  int number;  ///< from 1
  Sandbox
      files;  ///< its directory, which is inside the sandbox's and has no northbound or southbound database
  ProcessGroup processes;
};

/// Returns once the chassis has registered. Its tunnels need an underlay: see underlay.h.
Result<FurtherChassis> start_further_chassis(const Sandbox& sandbox, const Installation& ovn,
                                             const std::string& name, int number, const std::string& encap);

}  // namespace kiln::sandbox
