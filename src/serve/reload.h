#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/seams.h"
#include "config/load.h"
#include "serve/provider.h"

/// The configuration of `kiln serve`, and its changes while the server runs.

namespace kiln::serve {

/// Where the configuration comes from.
struct ConfigurationSource {
  std::string file;
  std::string networks;  ///< the file of the networks that `kiln apply` wrote to this node, or ""
  bool in_sandbox = false;
};

Result<Configuration> serving_configuration(const Desired& desired, const ConfigurationSource& source,
                                            const FileIo& files);

/// Reads the configuration again on SIGHUP. Without nodes, it also does so when a file changes. With nodes,
/// that could move a gateway before `kiln apply` has prepared its node. After a SIGHUP, the server stops when
/// its terminal has gone.
class ProviderReload {
 public:
  /// `in_file` is [provider] without the options of the command line. `files` must outlive it.
  ProviderReload(Configuration running, const config::Loaded& loaded, const ProviderSpec& in_file,
                 const ConfigurationSource& source, const FileIo& files,
                 std::function<void(const std::string&)> log);

  /// The running configuration with the new values of the keys that need no restart, once after each change.
  std::optional<Configuration> poll();

 private:
  bool files_have_changed();
  Result<Configuration> read();

  Configuration running_;
  const std::string cluster_;
  const RemoteSpec northbound_;
  std::map<std::string, std::string> loaded_;      ///< the text of each file that is watched
  std::map<std::string, std::string> previous_;    ///< the same at the previous poll
  std::string fixed_keys_;                         ///< the keys that need a restart, as TOML
  std::optional<std::pair<bool, bool>> terminal_;  ///< if the server ends with its terminal
  bool was_signalled_ = false;
  const ConfigurationSource source_;
  const FileIo& files_;
  const std::function<void(const std::string&)> log_;
};

}  // namespace kiln::serve
