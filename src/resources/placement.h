#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "model/fact.h"
#include "model/spec.h"

namespace kiln::resources {

/// Which services each node runs: what the file says, and for services = "auto" what placement chose.
struct Placement {
  std::map<std::string, std::set<std::string>> services;  ///< by node: central, chassis, switch
  std::vector<std::string> centrals;  ///< in the order in which they join; the first creates

  bool has(const std::string& node, const std::string& service) const;
  bool operator==(const Placement&) const = default;
};

/// True if there is, or will be, a northbound database in which kiln manages rows.
inline bool manages_rows(const Desired& desired, const Placement& placement) {
  return desired.connects_directly() || !placement.centrals.empty();
}

/// Who is central stays; free places of `[central] count` are filled in the order of the file, a zone that
/// has fewest centrals first. Unknown nodes keep whatever place they may have: `problems` says so.
Placement place(const Desired& desired, const Facts& facts, std::vector<std::string>& problems);

}  // namespace kiln::resources
