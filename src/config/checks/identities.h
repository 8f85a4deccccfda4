#pragma once

#include "base/diag.h"
#include "base/seams.h"
#include "model/spec.h"

namespace kiln::config {

/// Errors for keys to log in with that the file names and this machine does not have: for whoever is about to
/// ask the hosts.
void check_identities(const Desired& desired, const FileIo& files, Diags& diags);

}  // namespace kiln::config
