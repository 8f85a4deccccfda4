#pragma once

#include "base/diag.h"
#include "model/provider.h"

namespace kiln::config {

/// Checks that the keys of [provider] fit together. `kiln serve` checks them again after applying its
/// options.
void check_provider(const ProviderSpec& provider, Diags& diags);

/// True if the provider listens only on loopback addresses.
bool listens_locally(const ProviderSpec& provider);

}  // namespace kiln::config
