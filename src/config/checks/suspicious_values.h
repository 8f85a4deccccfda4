#pragma once

#include "base/diag.h"
#include "config/syntax/string_places.h"
#include "model/spec.h"

namespace kiln::config {

/// Warns of valid values that rarely mean what their author wants. They stay warnings with `[safety] strict`,
/// because each can be intended. Call it before the shorthands are expanded.
void warn_about_suspicious_values(const Desired& desired, const SourceTexts& sources, Diags& diags);

}  // namespace kiln::config
