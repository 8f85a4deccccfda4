#pragma once

#include "base/diag.h"
#include "base/seams.h"
#include "model/spec.h"

namespace kiln::config {

/// The Debian packages in the folder that [packages] names. One that is no package, or of another release
/// than the file asks for, is an error, and so is a folder without any.
void find_package_files(PackagesSpec& packages, const FileIo& files, Diags& diags);

}  // namespace kiln::config
