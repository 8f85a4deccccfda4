#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"

/// kiln as a plug-in of netavark, podman's network back end.

namespace kiln::guests {

/// The node that the plug-in runs on.
struct NetavarkHost {
  const FileIo* files = nullptr;
  bool is_root = false;
  std::string version = {};  ///< of kiln
  std::function<std::string()> read_input;
  std::function<Result<std::string>(const std::string& script)> run;  ///< returns the script's output
  std::function<void(const std::string& text)> warn;
};

/// Answers `info`, `create`, `setup NETNS` and `teardown NETNS` of netavark, and `sweep` of kiln's unit.
/// Returns the text for stdout.
Result<std::string> answer_netavark(const std::vector<std::string>& words, const NetavarkHost& host);

/// The text for stdout from which podman takes the message of a failure.
std::string netavark_error(const Error& error);

}  // namespace kiln::guests
