#pragma once

#include <string>

#include "model/spec.h"

/// The network provider's part of a configuration, as text.

namespace kiln::config {

/// The keys of [provider] that differ from their defaults, one on each line.
std::string provider_toml(ProviderSpec provider);

inline constexpr int kProviderNetworksFormat = 1;
/// JSON with what the provider must know about the configuration's switches and physical networks.
/// `with_digests` adds one for each switch, of its rows that those of the provider depend on.
std::string provider_networks(const Desired& desired, bool with_digests = false);

/// What `kiln apply` writes to the provider's nodes.
ProviderFiles provider_files(const Desired& desired);

/// A sandbox has one chassis, and one physical network unless the configuration names some.
void fit_to_sandbox(ProviderSpec& provider);

}  // namespace kiln::config
