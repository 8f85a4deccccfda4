#pragma once

#include <optional>
#include <vector>

#include "engine/engine.h"
#include "model/run_input.h"
#include "model/trouble.h"
#include "serve/reconcile.h"
#include "survey/doctor.h"

/// The rows of the network provider, compared with its objects and a configuration. A configuration without
/// [provider] uses the settings that the servers have published.

namespace kiln::survey {

/// Nothing if the database has no row of the provider. The transaction fails if a server writes first.
Result<std::optional<serve::Reconciliation>> compare_provider_rows(const Desired& desired,
                                                                   const Facts& facts);
/// The same, from the live database.
Result<std::optional<serve::Reconciliation>> read_provider_differences(const RunInput& desired,
                                                                       engine::Seams& seams,
                                                                       const engine::Limits& limits);

/// Writes the corrections, and compares again whenever a server has written first. With `only_these`, it
/// fails with `precondition` if other objects differ by then.
Result<> correct_provider_rows(const RunInput& desired, serve::Reconciliation found, bool only_these,
                               engine::Seams& seams, const engine::Limits& limits);

/// The differences as problems, and as the check `provider-rows` of `kiln doctor`.
std::vector<Trouble> provider_row_troubles(const Desired& desired, const Facts& facts);
std::optional<Examination> examine_provider_rows(const Desired& desired, const Facts& facts);

/// True if a change of the configuration moves gateways. Only `kiln apply` prepares their nodes first.
bool needs_apply(const Desired& desired, const serve::Reconciliation& found);

}  // namespace kiln::survey
