#pragma once

#include <string>

#include "drops/summary.h"
#include "render/style.h"

namespace kiln::render {

/// The tables of `kiln drops`, and then the suggested rules. Unless `full` is set, long tables are cut.
std::string drops_text(const drops::Summary& summary, Style style, bool full);

/// Only the suggested rules, as a TOML document.
std::string drops_toml(const drops::Summary& summary);

/// As in schemas/drops.schema.json.
std::string drops_json(const std::string& cluster, const drops::Summary& summary);

}  // namespace kiln::render
