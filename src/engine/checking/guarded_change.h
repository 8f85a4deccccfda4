#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/checking/live_rows.h"
#include "model/loss.h"
#include "model/spec.h"

namespace kiln::engine {

/// A change of the rows, and the checks that guard it. A check is named by its position.
struct GuardedChange {
  const LiveRows& live;
  const LiveRows& planned;
  std::vector<Loss> losses = {};        ///< that are not accepted
  std::set<std::size_t> open = {};      ///< the checks that are not known to break
  std::set<std::size_t> recorded = {};  ///< those that were applied before
  std::set<std::size_t> failing = {};   ///< those that pass in neither version
  bool is_by_connection = false;
  std::vector<std::string> released = {};  ///< patterns for the ports whose connections are not guarded
};

/// For checks on earlier rows, which must not fail because of the configuration's new MTU, address or node.
Desired without_expectations(Desired desired);

/// By check: a line for each thing that breaks it.
using Breakages = std::map<std::size_t, std::vector<std::string>>;

}  // namespace kiln::engine
