#pragma once

#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "base/error.h"

namespace kiln::sandbox {

/// Also creates the parents.
inline Result<> make_directory(const std::string& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  return error ? fail(ErrorCode::failed, "cannot create `" + path + "`: " + error.message()) : Result<>();
}

/// Empty for a path that is not a directory.
inline std::vector<std::filesystem::path> entries_of(const std::filesystem::path& directory) {
  std::vector<std::filesystem::path> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error))
    paths.push_back(entry->path());
  return paths;
}

}  // namespace kiln::sandbox
