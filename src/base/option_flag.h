#pragma once

#include <string_view>

#include "base/lower_case.h"

/// OVN and OVS read a boolean option without regard to case. Any other text leaves the option at its default.

namespace kiln {

inline bool turns_on(std::string_view value) {
  return lower_case(value) == "true";
}

inline bool turns_off(std::string_view value) {
  return lower_case(value) == "false";
}

}  // namespace kiln
