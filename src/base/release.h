#pragma once

#include <string_view>
#include <vector>

#include "base/version.h"

namespace kiln {

/// 25 and 3 of "25.03.1": all versions of a release have the same.
inline std::vector<int> release_of(std::string_view version) {
  std::vector<int> numbers = version_numbers(version);
  numbers.resize(2);
  return numbers;
}

}  // namespace kiln
