#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/error.h"
#include "model/database.h"

namespace kiln::sandbox {

/// The value of an environment variable, or "".
using Environment = std::function<std::string(const std::string& name)>;

/// The programs and schemas of one release of OVN on this machine.
struct Installation {
  std::string version;  ///< "25.03.0"
  std::string bin;      ///< the directory of its tools if it was fetched, otherwise ""
  std::map<std::string, std::string> programs;  ///< paths, by name
  std::map<Database, std::string> schemas;      ///< paths
};

/// True if `version` is of this release: "25.03.1" is of "25.03" and of "25.03.1".
bool is_of_release(const std::string& version, const std::string& release);

/// Where fetched releases are kept: `kiln/ovn` in the user's cache, or a directory in /var/tmp for a user who
/// has no home.
std::string cache_directory(const Environment& environment);

/// The release that fetch() unpacked into this directory.
Result<Installation> open_fetched(const std::string& directory);
/// The usable releases in the cache, newest first.
std::vector<Installation> fetched_releases(const std::string& cache);

/// The installed OVN if it is complete, otherwise the newest fetched one. With a `release`, only that release
/// counts. Never downloads anything.
Result<Installation> find_installation(const std::string& release, const Environment& environment);

/// Succeeds if the path is a directory of the current user that nobody else can write to.
Result<> check_private(const std::string& directory);

}  // namespace kiln::sandbox
