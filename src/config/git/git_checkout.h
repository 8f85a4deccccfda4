#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "config/source_files.h"

namespace kiln::config {

/// Reads a configuration from the work tree, and compares exactly what was read with the commit at HEAD.
class Checkout : public ReadOnlyFiles {
 public:
  /// `disk` must outlive the checkout.
  explicit Checkout(const FileIo& disk) : disk_(disk) {}

  Result<std::string> read(const std::string& path) const override;
  Result<std::string> read_start(const std::string& path, std::size_t most, Takes takes) const override;
  std::vector<std::string> match(const std::string& pattern) const override;

  /// The first 12 digits of HEAD in the repository of the first file read. "-dirty" is appended unless the
  /// commit has the same files with the same content, line endings aside.
  ///
  /// It is empty outside a repository, before the first commit, and for an untracked file that git ignores.
  /// It is an error if the repository cannot be read, or if a pattern matches a tracked file that is missing
  /// from the work tree.
  Result<std::string> revision() const;

 private:
  const FileIo& disk_;
  mutable std::vector<std::pair<std::string, std::string>> texts_;  ///< Path and content, in reading order.
  mutable std::map<std::string, std::vector<std::string>> matches_;
};

}  // namespace kiln::config
