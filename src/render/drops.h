#pragma once

#include <string>

#include "render/style.h"
#include "survey/drops/summary.h"

namespace kiln::render {

/// The tables of `kiln drops`, and then the suggested rules. Unless `full` is set, long tables are cut.
std::string drops_text(const survey::drops::Summary& summary, Style style, bool full);

/// Only the suggested rules, as a TOML document.
std::string drops_toml(const survey::drops::Summary& summary);

/// One rule as an inline table: `{ from = "@web", tcp = 5432 }`.
std::string security_rule_toml(const SecurityRule& rule, bool is_ingress);

/// As in schemas/drops.schema.json.
std::string drops_json(const std::string& cluster, const survey::drops::Summary& summary);

}  // namespace kiln::render
