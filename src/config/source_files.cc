#include "config/source_files.h"

#include <fnmatch.h>

#include <string>
#include <vector>

#include "base/error.h"

namespace kiln::config {

Result<std::string> SourceFiles::read(const std::string& path) const {
  const auto found = sources_.find(path);
  if (found == sources_.end()) return fail(ErrorCode::not_found, path + " is not in the saved plan");
  return found->second;
}

Result<> ReadOnlyFiles::write(const std::string& path, const std::string& /*content*/, unsigned /*mode*/) {
  return fail(ErrorCode::denied, path + " is read-only");
}

std::vector<std::string> SourceFiles::match(const std::string& pattern) const {
  std::vector<std::string> paths;
  for (const auto& [path, text] : sources_)
    if (::fnmatch(pattern.c_str(), path.c_str(), FNM_PATHNAME | FNM_PERIOD) == 0) paths.push_back(path);
  return paths;
}

}  // namespace kiln::config
