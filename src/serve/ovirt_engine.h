#pragma once

#include <string>

#include "base/error.h"
#include "base/secret.h"
#include "base/url.h"

/// The REST API of an oVirt engine.

namespace kiln::serve {

struct OvirtEngine {
  std::string url;      ///< "https://engine.example.net/ovirt-engine"
  std::string ca_cert;  ///< a path, or "" for the system's CAs
  std::string user;
  Secret password;
};

struct ProviderRegistration {
  std::string name;
  BaseUrl url;
  BaseUrl identity_url;
  std::string user;  ///< "" if the provider needs no authentication
  Secret password;
};

/// Adds an external network provider, or updates the one with that name. Returns true if it was added.
Result<bool> register_provider(const OvirtEngine& engine, const ProviderRegistration& provider);

}  // namespace kiln::serve
