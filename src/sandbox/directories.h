#pragma once

#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "base/error.h"
#include "base/seams.h"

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
  for (const std::string& name : SystemFileIo().list(directory).value_or(std::vector<std::string>()))
    paths.push_back(directory / name);
  return paths;
}

}  // namespace kiln::sandbox
