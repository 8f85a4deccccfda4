#include "cli/version.h"

namespace kiln::cli {

const char* kiln_version() {
  return KILN_VERSION;
}

}  // namespace kiln::cli
