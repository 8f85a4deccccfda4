#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/error.h"
#include "drops/summary.h"
#include "engine/engine.h"
#include "model/run_input.h"

namespace kiln::drops {

/// A log of ovn-controller on the local machine.
struct LocalLog {
  std::string name;  ///< shown in place of a node
  std::string path;
  bool is_live = false;  ///< it is no copy, so a lack of recent lines is no gap
};

struct Request {
  std::int64_t since_ms = 0;
  Filter filter = {};
  std::vector<std::string> nodes = {};  ///< if empty, every chassis
  std::vector<LocalLog> files = {};     ///< if there are any, no node's log is read
};

/// Reads the logs and the northbound rows, and summarises them. `desired` gets its live addresses. It fails
/// only for an unknown name in the request; whatever cannot be read is a problem in the summary.
Result<Summary> collect(RunInput& desired, const Request& request, engine::Seams& seams,
                        const engine::Limits& limits);

}  // namespace kiln::drops
