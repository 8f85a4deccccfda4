#pragma once

#include <string>

#include "model/id.h"

namespace kiln {

/// What a node has reported, in this very run, on the way to another release; "" for what it has not.
struct Readiness {
  HostName node;
  std::string package;     ///< of OVN: "25.03.0"
  std::string northbound;  ///< the latest schema that all of it understands; "" of a chassis
  std::string southbound;
  std::string why_not;  ///< it is ready; "" where it is
  std::string next;     ///< what makes it ready
  bool operator==(const Readiness&) const = default;
};

}  // namespace kiln
