#pragma once

#include <functional>
#include <map>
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

/// Serves from this northbound database until SIGTERM or SIGINT. `networks` is from
/// config::provider_networks().
Result<> run_provider(const ProviderSpec& provider, const std::string& networks, const RemoteSpec& northbound,
                      Secrets secrets, const Observers& observers);

}  // namespace kiln::serve
