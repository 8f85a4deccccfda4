#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"

namespace kiln::config {

/// Files that refuse every write.
class ReadOnlyFiles : public FileIo {
 public:
  Result<> write(const std::string& path, const std::string& content, unsigned mode) final;
};

/// The texts of an earlier load, such as those in a saved plan, as read-only files.
class SourceFiles : public ReadOnlyFiles {
 public:
  /// `sources` maps paths to texts, and must outlive the object.
  explicit SourceFiles(const std::map<std::string, std::string>& sources) : sources_(sources) {}

  Result<std::string> read(const std::string& path) const override;
  std::vector<std::string> match(const std::string& pattern) const override;

 private:
  const std::map<std::string, std::string>& sources_;
};

}  // namespace kiln::config
