#pragma once

#include <string>

#include "network/audit.h"
#include "render/style.h"

namespace kiln::render {

/// Unless `full` is set, it lists only the first findings of each slug, and the first rows of each finding.
std::string audit_text(const network::Audit& audit, const Style& style, bool full);
/// As in schemas/audit.schema.json.
std::string audit_json(const network::Audit& audit);
/// The findings for the formats of `--diagnostics`, each with its rows as notes.
Diags audit_diags(const network::Audit& audit);

}  // namespace kiln::render
