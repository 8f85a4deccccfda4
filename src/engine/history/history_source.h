#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "model/fact.h"
#include "model/run_input.h"

namespace kiln::engine {

/// The SSH settings for a node that only the roster names, or nothing if kiln must not contact it.
using WayToNode = std::function<std::optional<SshSpec>(const std::string& node, const std::string& address)>;

/// Reads the local journal and git on demand. By default there is neither.
struct HistorySource {
  std::function<std::map<Database, std::set<std::string>>()> members = [] { return History().members; };
  std::function<std::map<std::string, std::string>()> last_nodes = [] { return History().last_nodes; };
  WayToNode way_to_former = [](const std::string&, const std::string&) { return std::optional<SshSpec>(); };
  std::function<Descent(const std::string& applied)> descent = [](const std::string&) {
    return Descent::unknown;
  };
};

/// Reads the part of the history that a plan from these facts depends on.
History read_history(const HistorySource& source, const RunInput& desired, const Facts& facts);

}  // namespace kiln::engine
