#pragma once

#include <cstdint>

#include "model/plan.h"
#include "model/plan_summary.h"
#include "render/document/document.h"
#include "render/plan/plan_text.h"
#include "render/style.h"

namespace kiln::render {

/// Decides in how much detail the changes and the steps are shown, but not which sections there are.
enum class PlanRoom : std::uint8_t {
  screen,   ///< about 40 lines
  comment,  ///< a few hundred lines
  page,     ///< everything, folded
};

/// The plan for people. `style` lays out its listings. `picture` is HTML, or "".
Document plan_document(const Plan& plan, const Answers& answers, const PlanOptions& options, PlanRoom room,
                       const Style& style, const Figure& picture = {});

}  // namespace kiln::render
