#pragma once

#include "base/diag.h"
#include "model/provider.h"
#include "model/spec.h"

namespace kiln::config {

/// Checks that the keys of [provider] fit together. `kiln serve` checks them again after applying its
/// options.
void check_provider(const ProviderSpec& provider, Diags& diags);

/// True if the provider listens only on loopback addresses.
bool listens_locally(const ProviderSpec& provider);

/// The keys with which `kiln apply` deploys it.
void check_provider_nodes(const Desired& desired, Diags& diags);

}  // namespace kiln::config
