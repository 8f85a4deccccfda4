#pragma once

#include <string>
#include <vector>

#include "base/error.h"

namespace kiln::sandbox {

/// Runs apt with its own indexes and cache, so it needs no root and changes nothing on the machine.
class Apt {
 public:
  /// `directory` must be new. `source` is a line of sources.list(5), or "" for the machine's own sources.
  static Result<Apt> create(const std::string& directory, const std::string& source);

  /// Downloads the indexes. It fails if any source fails, but the other sources can still be used.
  Result<> update() const;

  /// The upstream version that apt would install, or "" if no index has the package.
  Result<std::string> version_of(const std::string& package) const;

  /// The URIs of the updated sources that are copies of Debian's main archive.
  Result<std::vector<std::string>> debian_mirrors() const;

  /// Adds the shared libraries that the packages need, but none of their other dependencies.
  Result<std::vector<std::string>> with_libraries(std::vector<std::string> packages) const;

  /// Downloads the packages and extracts their files into `root`.
  Result<> extract(std::vector<std::string> packages, const std::string& root) const;

 private:
  explicit Apt(std::string directory);
  Result<std::string> run(const std::string& program, const std::vector<std::string>& arguments) const;

  std::string directory_;
};

}  // namespace kiln::sandbox
