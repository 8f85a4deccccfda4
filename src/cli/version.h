#pragma once

namespace kiln::cli {

/// "1.2.3" of a release, "1.2.3+git20261121213000.9c0ffee" after it (docs/reference/compatibility.md).
const char* kiln_version();

}  // namespace kiln::cli
