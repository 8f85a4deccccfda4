#pragma once

#include <map>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "base/error.h"
#include "model/spec.h"

namespace kiln::serve {

struct Databases {
  RemoteSpec northbound;
  RemoteSpec southbound;  ///< may have no remotes
};

struct ChassisSeen {
  /// The bridge mappings of each registered chassis, as PHYSNET:BRIDGE.
  Result<std::map<std::string, std::vector<std::string>>> mappings;
  std::set<std::string> following;  ///< those that a change of the northbound database has reached

  bool may_exist(const std::string& name) const { return !mappings || mappings->contains(name); }
};

/// A chassis that has lost power stays registered. This increments nb_cfg, and waits up to 10 seconds until
/// the chassis in `names` report it. Without a southbound database, they follow only if all chassis do.
ChassisSeen probe_chassis(const Databases& databases, const std::set<std::string>& names,
                          const std::stop_token& stop);

}  // namespace kiln::serve
