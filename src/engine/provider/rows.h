#pragma once

#include <optional>
#include <vector>

#include "engine/engine.h"
#include "model/finding.h"
#include "model/plan.h"
#include "model/run_input.h"
#include "serve/reconcile.h"

/// The rows of the network provider, compared with its objects and a configuration. A configuration without
/// [provider] uses the settings that the servers have published.

namespace kiln::engine {

/// Nothing if the database has no row of the provider. The transaction fails if a server writes first.
Result<std::optional<serve::Reconciliation>> read_provider_differences(const RunInput& desired, Seams& seams,
                                                                       const Limits& limits);

/// Writes the corrections, and compares again whenever a server has written first. With `only_these`, it
/// fails with `precondition` if other objects differ by then.
Result<> correct_provider_rows(const RunInput& desired, serve::Reconciliation found, bool only_these,
                               Seams& seams, const Limits& limits);

/// The corrections as a plan, for its losses.
Result<Plan> judge_corrections(const RunInput& desired, const serve::Reconciliation& found, Seams& seams,
                               const Limits& limits);

/// The differences in these facts, as problems. One with Health::pass is only a note.
Result<std::vector<Finding>> find_provider_row_troubles(const Desired& desired, const Facts& facts);

/// True if a change of the configuration moves gateways. Only `kiln apply` prepares their nodes first.
bool needs_apply(const Desired& desired, const serve::Reconciliation& found);

}  // namespace kiln::engine
