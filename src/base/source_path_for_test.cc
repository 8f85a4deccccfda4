#include "base/source_path_for_test.h"

namespace kiln {

std::string source_directory() {
  return KILN_SOURCE_DIR;
}

}  // namespace kiln
