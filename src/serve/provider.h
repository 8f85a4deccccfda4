#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/error.h"
#include "base/secret.h"
#include "model/spec.h"

/// The network provider, as the command line starts it.

namespace kiln::serve {

struct Secrets {
  std::map<std::string, Secret> passwords;  ///< by user; one with `password-hash` has none
  Secret sso_client;
};

/// They may be called from any thread.
struct Observers {
  std::function<void(const std::string& message)> log;
  std::function<void(const std::string& json)> audit;
  std::function<void()> on_ready;
};

struct Configuration {
  ProviderSpec provider;
  std::string networks;  ///< from config::provider_networks()
  std::int64_t written =
      0;  ///< when `kiln apply` wrote it to this node, in seconds since the epoch, or else 0
};

/// Serves from this northbound database until SIGTERM or SIGINT. `reload` is called several times a second
/// from one thread, and returns the configuration once after each change. `southbound` may have no remotes.
Result<> run_provider(const Configuration& configuration,
                      const std::function<std::optional<Configuration>()>& reload,
                      const RemoteSpec& northbound, const RemoteSpec& southbound, Secrets secrets,
                      const Observers& observers);

}  // namespace kiln::serve
