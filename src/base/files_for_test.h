#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/seams.h"

namespace kiln {

class FakeFiles : public FileIo {
 public:
  std::map<std::string, std::string> files;
  std::map<std::string, unsigned> modes;
  std::string refused;   ///< a path that can neither be read nor written
  std::string readonly;  ///< one that can only not be written

  Result<std::string> read(const std::string& path) const override {
    if (!refused.empty() && path == refused)
      return fail(ErrorCode::denied, "cannot read `" + path + "`: Permission denied");
    const auto found = files.find(path);
    if (found == files.end())
      return fail(ErrorCode::not_found, "cannot read `" + path + "`: No such file or directory");
    return found->second;
  }
  Result<> write(const std::string& path, const std::string& content, unsigned mode) override {
    if (!path.empty() && (path == refused || path == readonly))
      return fail(ErrorCode::denied, "cannot write `" + path + "`: Permission denied");
    files[path] = content;
    modes[path] = mode;
    return {};
  }
  /// Of this folder, by one `*` in front.
  std::vector<std::string> match(const std::string& pattern) const override {
    std::vector<std::string> paths;
    for (const auto& [path, content] : files)
      if (path.ends_with(pattern.substr(1)) && path.find('/') == std::string::npos) paths.push_back(path);
    return paths;
  }
};

}  // namespace kiln
