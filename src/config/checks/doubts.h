#pragma once

#include <utility>

#include "base/diag.h"
#include "model/spec.h"

/// A doubt is a finding about a setting that an earlier release accepted. That configuration must stay valid,
/// so a doubt is a warning unless `[safety] strict` is set.

namespace kiln::config {

/// Adds `found` to `diags`, with each error as a doubt.
inline void add_doubts(const SafetySpec& safety, const Diags& found, Diags& diags) {
  for (Diag diag : found.all()) {
    if (diag.severity == Severity::error) diag.severity = safety.severity_of_doubts();
    diags.add(std::move(diag));
  }
}

}  // namespace kiln::config
