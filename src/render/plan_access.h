#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "base/diag.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/state.h"
#include "render/style.h"

/// The access changes of a plan, for people. No value or name in them is ever shortened.

namespace kiln::render {

/// One access change as it is shown, and the equal ones that it stands for. The texts are single lines.
struct AccessRow {
  Verb verb = Verb::update;
  std::string subject;
  std::string key;
  std::string before;
  std::string after;
  Span span;
  std::string place;   ///< with the origin, in a plan since a commit
  std::string others;  ///< "the same in t02-db..t20-db (20 in all)", or ""
  std::size_t count = 1;
};

/// "Admits more traffic" or "Admits less traffic".
const char* access_heading(AccessChange::Effect effect);

/// The changes with this effect, the odd ones first. Without `grouped`, each has a row of its own.
std::vector<AccessRow> access_rows(const Plan& plan, AccessChange::Effect effect, bool grouped = true);

/// Whole lines, indented by two columns. Where that saves a line, a place in the same file and instance as
/// that of the row `above` is only its line number. `above` may be null.
std::string access_row_text(const AccessRow& row, const AccessRow* above, const Style& style);

/// The changes of the plan that its access changes describe, and that need no other mention.
std::set<ResourceId> described_resources(const Plan& plan);

}  // namespace kiln::render
