#pragma once

#include "base/diag.h"
#include "base/seams.h"
#include "model/spec.h"

namespace kiln::config {

/// What is in the files of `[ca] trust`. One that has no chain up to a root is an error.
void read_anchors(CaSpec& ca, const SafetySpec& safety, const FileIo& files, Diags& diags);

}  // namespace kiln::config
